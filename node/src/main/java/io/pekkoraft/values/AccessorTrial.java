package io.pekkoraft.values;

import com.esotericsoftware.kryo.kryo5.objenesis.ObjenesisStd;
import io.pekkoraft.callback.UserCode;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the accessor of a field has done to a blank instance of its class. An accessor can change
 * anything that its object refers to, so it is never called on a value of the application.
 *
 * @param hasSetFields whether the accessor has set any field of the instance
 */
record AccessorTrial(boolean hasFailed, boolean hasSetFields, @Nullable Object returned) {
  static AccessorTrial of(Class<?> type, Method accessor) {
    return on(new ObjenesisStd(false).newInstance(type), accessor);
  }

  /**
   * Returns whether the getter computes the field on demand. Members then fill it at different
   * moments, for example when a serializer calls the getter.
   */
  boolean showsCache(Class<?> type, Field field, Method getter) {
    if (hasSetFields) {
      return !isEmptyCollection(returned);
    }
    AccessorTrial second = on(withFlagsAndCollections(type, field), getter);
    // A getter that fails both times may only have tried to copy the null in its own field.
    return second.hasSetFields() || (hasFailed ? !isCopiedByGetters(field) : second.hasFailed());
  }

  private static boolean isCopiedByGetters(Field field) {
    return Stream.of(Collection.class, Map.class, Date.class)
            .anyMatch(mutable -> mutable.isAssignableFrom(field.getType()))
        || field.getType().isArray();
  }

  static boolean isEmptyCollection(@Nullable Object value) {
    return (value instanceof Collection<?> elements && elements.isEmpty())
        || (value instanceof Map<?, ?> map && map.isEmpty());
  }

  private static AccessorTrial on(Object instance, Method accessor) {
    List<@Nullable Object> before = valuesOf(instance);
    try {
      Object returned = accessor.invoke(instance);
      return new AccessorTrial(false, !before.equals(valuesOf(instance)), returned);
    } catch (ReflectiveOperationException failed) {
      UserCode.rethrowIfFatal(Objects.requireNonNullElse(failed.getCause(), failed));
      return new AccessorTrial(true, false, null);
    }
  }

  private static List<@Nullable Object> valuesOf(Object instance) {
    List<@Nullable Object> values = new ArrayList<>();
    ValueClass.of(instance).fields().forEach(field -> values.add(ValueClass.read(field, instance)));
    return values;
  }

  /** Returns a blank instance with true flags, such as {@code isStale}, and empty collections. */
  private static Object withFlagsAndCollections(Class<?> type, Field leftNull) {
    Object instance = new ObjenesisStd(false).newInstance(type);
    for (Field field : ValueClass.of(instance).fields()) {
      Object value = field.getType() == boolean.class ? true : emptyCollection(field.getType());
      try {
        if (value != null && !field.equals(leftNull)) {
          field.set(instance, value);
        }
      } catch (IllegalAccessException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
    return instance;
  }

  private static @Nullable Object emptyCollection(Class<?> type) {
    return Stream.<Object>of(
            new ArrayList<>(),
            new ArrayDeque<>(),
            new LinkedHashSet<>(),
            new TreeSet<>(),
            new LinkedHashMap<>(),
            new TreeMap<>())
        .filter(type::isInstance)
        .findFirst()
        .orElse(null);
  }
}
