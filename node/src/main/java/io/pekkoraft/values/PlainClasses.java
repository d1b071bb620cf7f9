package io.pekkoraft.values;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.pekko.Done;

/**
 * Decides whether a class is <em>plain</em>: its declaration fixes the class of each part, no part
 * has an order or a time zone to lose, and nothing in it directs Jackson. So Pekko's serializers
 * treat all its values alike, and a value that equals its copy is unchanged.
 */
final class PlainClasses {
  private static final Set<Class<?>> LEAVES =
      Set.of(
          Boolean.class,
          Byte.class,
          Short.class,
          Integer.class,
          Long.class,
          Float.class,
          Double.class,
          String.class,
          byte[].class,
          BigInteger.class,
          BigDecimal.class,
          UUID.class,
          Instant.class,
          Duration.class,
          LocalDate.class,
          LocalTime.class,
          LocalDateTime.class,
          Done.done().getClass());

  private PlainClasses() {}

  static boolean isPlain(Class<?> type) {
    return isPlain(type, new HashSet<>());
  }

  /**
   * @param enclosing the records that contain this type. A recursive record is not plain, because
   *     its depth has no limit
   */
  private static boolean isPlain(Type declared, Set<Class<?>> enclosing) {
    if (declared instanceof ParameterizedType generic) {
      return generic.getRawType() == List.class
          && isPlain(generic.getActualTypeArguments()[0], enclosing);
    }
    if (!(declared instanceof Class<?> type)) {
      return false;
    }
    if (type.isPrimitive() || LEAVES.contains(type)) {
      return true;
    }
    if (type.isEnum()) {
      return !directsJackson(type);
    }
    boolean isPlain =
        type.isRecord()
            && !directsJackson(type)
            && Stream.of(type.getMethods()).noneMatch(PlainClasses::hidesChanges)
            && enclosing.add(type)
            && Stream.of(type.getRecordComponents())
                .allMatch(component -> isPlain(component.getGenericType(), enclosing));
    enclosing.remove(type);
    return isPlain;
  }

  /**
   * Jackson fills the collection that a getter returns. The {@code equals} that the compiler writes
   * for a record is final, and another one may ignore components.
   */
  private static boolean hidesChanges(Method method) {
    return method.getName().equals("equals")
        ? !Modifier.isFinal(method.getModifiers())
        : method.getName().startsWith("get") && method.getDeclaringClass() != Object.class;
  }

  private static boolean directsJackson(Class<?> type) {
    return Stream.<AnnotatedElement[]>of(
                new Class<?>[] {type},
                type.getDeclaredFields(),
                type.getDeclaredMethods(),
                type.getDeclaredConstructors())
            .flatMap(Arrays::stream)
            .flatMap(element -> Stream.of(element.getAnnotations()))
            .anyMatch(annotation -> annotation.annotationType().getName().contains(".jackson."))
        || Stream.of(type.getInterfaces()).anyMatch(PlainClasses::directsJackson);
  }
}
