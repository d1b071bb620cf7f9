package io.pekkoraft.values;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a class that {@link CopyComparison} needs.
 *
 * @param isOpaque whether the fields cannot be compared, because they belong to a library class or
 *     are inaccessible
 * @param isMutable whether an instance is known to allow changes in place
 * @param fields the instance fields, or an empty list if the class is opaque
 */
public record ValueClass(
    boolean isOpaque,
    boolean isMutable,
    boolean hasEquals,
    boolean hasToString,
    List<Field> fields) {

  private static final Pattern OF_LIBRARY =
      Pattern.compile(
          "(javax?|jdk|sun|scala|kotlin|org\\.apache\\.pekko|com\\.google\\.protobuf)\\..*");
  private static final Pattern READ_ONLY =
      Pattern.compile(".*(Immutable|Unmodifiable|Empty|Singleton|Copies).*");

  private static final Set<Class<?>> IDENTIFYING =
      Set.of(String.class, Long.class, Integer.class, UUID.class, byte[].class);

  private static final ClassValue<ValueClass> KNOWN =
      new ClassValue<>() {
        @Override
        protected ValueClass computeValue(Class<?> type) {
          return inspect(type);
        }
      };

  public static ValueClass of(Object value) {
    return KNOWN.get(value.getClass());
  }

  private static ValueClass inspect(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    boolean isOpaque = type == Object.class;
    for (Class<?> owner = type;
        owner != null && owner != Object.class && owner != Record.class;
        owner = owner.getSuperclass()) {
      isOpaque |= OF_LIBRARY.matcher(owner.getName()).matches();
      for (Field field : owner.getDeclaredFields()) {
        if (!isOpaque && !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
          isOpaque = !field.trySetAccessible();
          fields.add(field);
        }
      }
    }
    List<Field> readable = isOpaque ? List.of() : List.copyOf(fields);
    boolean isCollection =
        Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type);
    boolean isMutable =
        isCollection
            ? (type.getName().startsWith("java.util.") || HashMap.class.isAssignableFrom(type))
                && !READ_ONLY.matcher(type.getName()).matches()
            : readable.stream().anyMatch(ValueClass::isVariable);
    return new ValueClass(
        isOpaque,
        isMutable,
        overrides(type, "equals", Object.class),
        overrides(type, "toString"),
        readable);
  }

  /**
   * Returns whether the field makes its class mutable. A field that holds a cached hash or a lazy
   * value does not count.
   */
  private static boolean isVariable(Field field) {
    return (field.getModifiers() & (Modifier.FINAL | Modifier.TRANSIENT)) == 0
        && !field.getName().toLowerCase(Locale.ROOT).contains("hash")
        && !scala.Product.class.isAssignableFrom(field.getDeclaringClass());
  }

  private static boolean overrides(Class<?> type, String method, Class<?>... parameters) {
    try {
      return type.getMethod(method, parameters).getDeclaringClass() != Object.class;
    } catch (NoSuchMethodException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  public static @Nullable Object read(Field field, Object owner) {
    try {
      return field.get(owner);
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Returns a hash of those fields of the object that are texts, whole numbers, ids or bytes. */
  static int roughHash(Object value) {
    Stream<@Nullable Object> fields =
        of(value).fields().stream()
            .filter(field -> !Modifier.isTransient(field.getModifiers()))
            .map(field -> read(field, value));
    return Arrays.deepHashCode(
        Stream.concat(Stream.of(value), fields)
            .filter(part -> part != null && IDENTIFYING.contains(part.getClass()))
            .toArray());
  }

  /**
   * Returns a hash of the object's own fields or elements. Changes inside the referenced objects do
   * not affect the hash.
   */
  static int shallowHash(Object value) {
    List<@Nullable Object> parts = new ArrayList<>();
    if (value instanceof Map<?, ?> map) {
      parts.addAll(map.keySet());
      parts.addAll(map.values());
    } else if (value instanceof Collection<?> collection) {
      parts.addAll(collection);
    } else {
      for (Field field : of(value).fields()) {
        parts.add(isVariable(field) ? read(field, value) : null);
      }
    }
    int hash = 1;
    for (Object part : parts) {
      boolean isPlain = part != null && of(part).isOpaque() && !of(part).isMutable();
      hash =
          31 * hash + (part != null && isPlain ? part.hashCode() : System.identityHashCode(part));
    }
    return hash;
  }
}
