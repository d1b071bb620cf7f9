package io.pekkoraft.values;

import com.esotericsoftware.kryo.kryo5.objenesis.ObjenesisStd;
import io.pekkoraft.callback.UserCode;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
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
    // A failure proves nothing, because a getter may also check, copy or convert its field. So it
    // gets something to compute with. The numbers come last, because they may fill another cache.
    List<Object> collections =
        List.of(
            new ArrayList<>(),
            new ArrayDeque<>(),
            new LinkedHashSet<>(),
            new TreeSet<>(),
            new LinkedHashMap<>(),
            new TreeMap<>());
    List<Object> scalars = List.of("1", 1, 1L, BigDecimal.ONE, Instant.EPOCH, LocalDate.EPOCH);
    Object instance = new ObjenesisStd(false).newInstance(type);
    return on(fill(instance, field, collections), getter).hasSetFields()
        || on(fill(instance, field, scalars), getter).hasSetFields();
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

  /** Gives each other field the first sample that fits, and sets flags such as {@code isStale}. */
  private static Object fill(Object instance, Field leftNull, List<Object> samples) {
    for (Field field : ValueClass.of(instance).fields()) {
      Object sample =
          field.getType() == boolean.class
              ? true
              : samples.stream().filter(field.getType()::isInstance).findFirst().orElse(null);
      try {
        if (sample != null && !field.equals(leftNull)) {
          field.set(instance, sample);
        }
      } catch (IllegalAccessException impossible) {
        throw new IllegalStateException(impossible);
      }
    }
    return instance;
  }
}
