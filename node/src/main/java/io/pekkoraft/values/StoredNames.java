package io.pekkoraft.values;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields that hold the content of a class, and the digests of the names under which they are
 * stored. Jackson's annotations are recognized by name, because Jackson is optional.
 *
 * @param type the digest of the name that tells this class from its siblings, or 0. Only a subtype
 *     whose name Jackson stores and a class without fields have such a name
 * @param fields the stored fields that members compare, and those that a getter computes
 * @param possibleCaches the stored fields that may be computed on demand. Those that the class
 *     exposes as data are in {@code fields} too
 * @param uncompared the stored fields that members do not compare
 */
record StoredNames(
    long type, List<Named> fields, List<Field> possibleCaches, List<Field> uncompared) {
  /**
   * @param isLazy whether the field's getter computes it on demand, so that members ignore it
   * @param ifNull the default that the getter assigns or returns for null. Jackson stores that
   *     default, so a member that has read a snapshot of an earlier release has it in the field
   */
  record Named(Field field, long name, boolean isLazy, @Nullable Object ifNull) {
    boolean hasDefaultContent() {
      return ifNull != null && !AccessorTrial.isEmptyCollection(ifNull);
    }
  }

  private static final String JACKSON = "com.fasterxml.jackson.annotation.";

  /** The names of each class, under the key "", or the names of the constants of an enum. */
  private static final ClassValue<Map<String, StoredNames>> KNOWN =
      new ClassValue<>() {
        @Override
        protected Map<String, StoredNames> computeValue(Class<?> type) {
          return new ConcurrentHashMap<>();
        }
      };

  static StoredNames ofClass(Object value) {
    Map<String, StoredNames> known = KNOWN.get(value.getClass());
    StoredNames names = known.get("");
    return names != null ? names : known.computeIfAbsent("", any -> inspect(value));
  }

  static long of(Enum<?> constant) {
    Class<?> type = constant.getDeclaringClass();
    return KNOWN.get(type).computeIfAbsent(constant.name(), name -> constant(type, name)).type();
  }

  private static StoredNames constant(Class<?> type, String name) {
    Stream<Field> field = Stream.of(type.getFields()).filter(one -> one.getName().equals(name));
    return new StoredNames(
        ValueDigest.ofText(property(field).orElse(name)), List.of(), List.of(), List.of());
  }

  private static StoredNames inspect(Object value) {
    Class<?> type = value.getClass();
    ValueClass kind = ValueClass.of(value);
    boolean hasCaches =
        kind.hasEquals() && kind.fields().stream().anyMatch(one -> is(Modifier.FINAL, one));
    List<Named> fields = new ArrayList<>();
    List<Field> caches = new ArrayList<>();
    List<Field> uncompared = new ArrayList<>();
    for (Field field : kind.fields()) {
      String name = property(places(field)).orElse(field.getName());
      if (is(Modifier.TRANSIENT, field) || isIgnored(type, field, name)) {
        continue;
      }
      boolean mayBeCache = hasCaches && mayBeCache(field);
      if (mayBeCache) {
        caches.add(field);
      }
      if (!mayBeCache || isExposed(field) || hasPlainAccessor(type, field)) {
        fields.add(named(type, field, ValueDigest.ofText(inAnyStyle(name))));
      } else {
        uncompared.add(field);
      }
    }
    fields.stream().filter(Named::isLazy).map(Named::field).forEach(uncompared::add);
    String own = fields.isEmpty() && !type.isSynthetic() ? type.getSimpleName() : "";
    return new StoredNames(
        ValueDigest.ofText(subtypeName(type).or(() -> defaultName(type)).orElse(own)),
        List.copyOf(fields),
        List.copyOf(caches),
        List.copyOf(uncompared));
  }

  private static Named named(Class<?> type, Field field, long name) {
    Method getter = getterOf(field);
    boolean isLazy = getter != null && FieldWrites.isCache(type, field, getter);
    if (getter == null || isLazy || field.getType().isPrimitive()) {
      return new Named(field, name, isLazy, null);
    }
    AccessorTrial trial = AccessorTrial.of(type, getter);
    Object assigned = ValueClass.read(field, trial.instance());
    Object ifNull = assigned != null ? assigned : trial.returned();
    return new Named(field, name, false, field.getType().isInstance(ifNull) ? ifNull : null);
  }

  /** Returns the field if members compare it. */
  Optional<Named> compared(Field field) {
    for (Named one : fields) {
      if (one.field().equals(field) && !one.isLazy()) {
        return Optional.of(one);
      }
    }
    return Optional.empty();
  }

  /** A naming strategy of Jackson may store {@code ownerName} as {@code owner_name}. */
  private static String inAnyStyle(String name) {
    return name.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT);
  }

  /**
   * Returns whether a field may be computed on demand, so that it differs between equal objects.
   * Asked only of a class that has an {@code equals} method and final fields.
   */
  private static boolean mayBeCache(Field field) {
    return !is(Modifier.FINAL, field)
        && (!field.getType().isPrimitive()
            || field.getName().matches(".*[hH]ash.*")
            || Stream.of(field.getDeclaringClass().getDeclaredFields())
                .anyMatch(other -> other.getName().startsWith("bitmap$"))); // Scala's lazy values
  }

  /**
   * Returns whether other classes can get or set an object in the field without finding an empty
   * cache. A method with the field's own name proves nothing, because it may compute the value.
   */
  private static boolean isExposed(Field field) {
    if (field.getType().isPrimitive()) {
      return false;
    }
    List<String> methods =
        Stream.of(field.getDeclaringClass().getDeclaredMethods()).map(Method::getName).toList();
    String name = field.getName();
    return getterOf(field) != null
        || methods.stream().anyMatch(("set" + name)::equalsIgnoreCase)
        || methods.contains(name + "_$eq") // a variable of Scala
        || !(is(Modifier.PRIVATE, field) || methods.contains(name));
  }

  /** Returns whether the method with the field's name computes nothing. */
  private static boolean hasPlainAccessor(Class<?> type, Field field) {
    return !field.getType().isPrimitive()
        && Stream.of(field.getDeclaringClass().getDeclaredMethods())
            .filter(one -> one.getParameterCount() == 0 && one.getName().equals(field.getName()))
            .filter(Method::trySetAccessible)
            .map(accessor -> AccessorTrial.of(type, accessor))
            .anyMatch(trial -> !trial.hasFailed() && !trial.hasSetFields());
  }

  private static boolean isIgnored(Class<?> type, Field field, String name) {
    // Jackson stores a field that is marked as a property, even if it ignores the getter.
    Stream<AnnotatedElement> deciding =
        valueOf(field, "JsonProperty") == null ? places(field) : Stream.of(field);
    return deciding.anyMatch(at -> Boolean.TRUE.equals(valueOf(at, "JsonIgnore")))
        || withSupertypes(type)
            .anyMatch(at ->
                valueOf(at, "JsonIgnoreProperties") instanceof String[] names
                    && List.of(names).contains(name));
  }

  /** Finds {@code getTotal} for a variable field such as {@code total} or {@code cachedTotal}. */
  private static @Nullable Method getterOf(Field field) {
    if (is(Modifier.FINAL, field)) {
      return null;
    }
    String plain = field.getName().replaceAll("(?i)cached?|lazy|_", "");
    String getter = "(?i)(get|is)(\\Q%s\\E|\\Q%s\\E)".formatted(field.getName(), plain);
    return Stream.of(field.getDeclaringClass().getDeclaredMethods())
        .filter(one -> one.getParameterCount() == 0 && one.getName().matches(getter))
        .filter(Method::trySetAccessible)
        .min(Comparator.comparing(Method::getName))
        .orElse(null);
  }

  private static boolean is(int modifier, Field field) {
    return (field.getModifiers() & modifier) != 0;
  }

  /** Returns the field, its accessors, and the parameters of constructors that have its name. */
  private static Stream<AnnotatedElement> places(Field field) {
    Class<?> owner = field.getDeclaringClass();
    String accessor = "(?i)(get|is)?\\Q" + field.getName() + "\\E";
    return Stream.<Stream<? extends AnnotatedElement>>of(
            Stream.of(field),
            Stream.of(owner.getDeclaredMethods()).filter(one -> one.getName().matches(accessor)),
            Stream.of(owner.getDeclaredConstructors())
                .flatMap(constructor -> Stream.of(constructor.getParameters()))
                .filter(parameter -> parameter.getName().equals(field.getName())))
        .flatMap(some -> some);
  }

  private static Optional<String> property(Stream<? extends AnnotatedElement> places) {
    return firstName(places.map(at -> valueOf(at, "JsonProperty")));
  }

  private static Optional<String> subtypeName(Class<?> type) {
    Stream<@Nullable Object> listed =
        withSupertypes(type)
            .flatMap(at ->
                valueOf(at, "JsonSubTypes") instanceof Annotation[] all
                    ? Stream.of(all)
                    : Stream.<Annotation>empty())
            .filter(subtype -> type.equals(element(subtype, "value")))
            .map(subtype -> element(subtype, "name"));
    return firstName(
        Stream.<@Nullable Object>concat(listed, Stream.ofNullable(valueOf(type, "JsonTypeName"))));
  }

  /** Returns the name that Jackson stores for a subtype that was given none, without a package. */
  private static Optional<String> defaultName(Class<?> type) {
    String name = type.getName().substring(type.getName().lastIndexOf('.') + 1);
    return withSupertypes(type)
        .map(at -> elementOf(at, "JsonTypeInfo", "use"))
        .filter(Objects::nonNull)
        .map(String::valueOf)
        .findFirst()
        .filter(use -> use.endsWith("NAME") || use.endsWith("CLASS"))
        .map(use -> use.equals("SIMPLE_NAME") ? type.getSimpleName() : name);
  }

  static Stream<Class<?>> withSupertypes(Class<?> type) {
    return Stream.concat(
        Stream.of(type),
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
            .flatMap(StoredNames::withSupertypes));
  }

  /** Chooses by the alphabet, because reflection lists methods in no fixed order. */
  private static Optional<String> firstName(Stream<@Nullable Object> names) {
    return names
        .map(name -> name instanceof String text ? text : "")
        .filter(name -> !name.isEmpty())
        .sorted()
        .findFirst();
  }

  private static @Nullable Object valueOf(AnnotatedElement place, String annotation) {
    return elementOf(place, annotation, "value");
  }

  private static @Nullable Object elementOf(
      AnnotatedElement place, String annotation, String name) {
    for (Annotation present : place.getDeclaredAnnotations()) {
      if (present.annotationType().getName().equals(JACKSON + annotation)) {
        return element(present, name);
      }
    }
    return null;
  }

  private static @Nullable Object element(Annotation annotation, String name) {
    try {
      return annotation.annotationType().getMethod(name).invoke(annotation);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + annotation, e);
    }
  }
}
