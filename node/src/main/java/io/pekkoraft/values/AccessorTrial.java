package io.pekkoraft.values;

import com.esotericsoftware.kryo.kryo5.objenesis.ObjenesisStd;
import io.pekkoraft.callback.UserCode;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the accessor of a field has done to a blank instance of its class. An accessor can change
 * anything that its object refers to, so it is never called on a value of the application.
 *
 * @param hasSetFields whether the accessor has set any field of the instance
 */
record AccessorTrial(
    Object instance, boolean hasFailed, boolean hasSetFields, @Nullable Object returned) {
  static AccessorTrial of(Class<?> type, Method accessor) {
    Object instance = new ObjenesisStd(false).newInstance(type);
    List<@Nullable Object> before = valuesOf(instance);
    try {
      Object returned = accessor.invoke(instance);
      return new AccessorTrial(instance, false, !before.equals(valuesOf(instance)), returned);
    } catch (ReflectiveOperationException failed) {
      UserCode.rethrowIfFatal(Objects.requireNonNullElse(failed.getCause(), failed));
      return new AccessorTrial(instance, true, false, null);
    }
  }

  static boolean isEmptyCollection(@Nullable Object value) {
    return (value instanceof Collection<?> elements && elements.isEmpty())
        || (value instanceof Map<?, ?> map && map.isEmpty());
  }

  private static List<@Nullable Object> valuesOf(Object instance) {
    List<@Nullable Object> values = new ArrayList<>();
    ValueClass.of(instance).fields().forEach(field -> values.add(ValueClass.read(field, instance)));
    return values;
  }
}
