package io.pekkoraft.testkit.scenario;

import io.pekkoraft.testkit.scenario.Literal.Form;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import scala.Product;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Turns an application's replies into {@link Literal}s. Sets and maps are sorted, so that a trace
 * is the same in every JVM.
 */
final class ReplyLiterals {
  private ReplyLiterals() {}

  static Literal of(@Nullable Object value) {
    if (value == null) {
      return Literal.NULL;
    } else if (value instanceof Optional<?> optional) {
      return of(optional.orElse(null));
    } else if (value instanceof Number number && Double.isFinite(number.doubleValue())) {
      return new Literal(Form.NUMBER, new BigDecimal(number.toString()).toPlainString(), List.of());
    } else if (value instanceof Boolean) {
      return new Literal(Form.NAME, value.toString(), List.of());
    } else if (value instanceof Enum<?> constant) {
      return new Literal(Form.NAME, constant.name(), List.of());
    } else if (value instanceof Map<?, ?> map) {
      return sorted(Form.MAP, each(map.entrySet()));
    } else if (value instanceof Map.Entry<?, ?> entry) {
      return new Literal(Form.ENTRY, "", List.of(of(entry.getKey()), of(entry.getValue())));
    } else if (value instanceof Set<?> set) {
      return sorted(Form.SET, each(set));
    } else if (value instanceof Collection<?> list) {
      return new Literal(Form.LIST, "", each(list));
    } else if (value.getClass().isArray()) {
      return of(
          IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)).toList());
    } else if (value instanceof scala.collection.Map<?, ?> map) {
      return of(CollectionConverters.asJava(map));
    } else if (value instanceof scala.collection.Set<?> set) {
      return of(CollectionConverters.asJava(set));
    } else if (value instanceof scala.collection.Seq<?> list) {
      return of(CollectionConverters.asJava(list));
    } else if (value instanceof Product product) {
      return new Literal(
          Form.NAME,
          product.productPrefix(),
          IntStream.range(0, product.productArity())
              .mapToObj(i -> of(product.productElement(i)))
              .toList());
    }
    Class<?> type = value.getClass();
    return isOfLibrary(type)
        ? new Literal(Form.TEXT, value.toString(), List.of())
        : new Literal(Form.NAME, type.getSimpleName(), fields(value, type));
  }

  /**
   * Returns whether a class or one of its superclasses belongs to a library. The fields of such a
   * class are internals that are of no use to a test.
   */
  private static boolean isOfLibrary(Class<?> type) {
    return Stream.of("java.", "scala.", "org.apache.pekko.", "com.google.protobuf.")
            .anyMatch(type.getName()::startsWith)
        || (hasParent(type) && isOfLibrary(type.getSuperclass()));
  }

  private static boolean hasParent(Class<?> type) {
    return !type.isRecord() && type.getSuperclass() != Object.class;
  }

  private static List<Literal> fields(Object value, Class<?> type) {
    List<Literal> parts = hasParent(type) ? fields(value, type.getSuperclass()) : new ArrayList<>();
    for (Field field : type.getDeclaredFields()) {
      if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0) {
        try {
          field.setAccessible(true);
          parts.add(of(field.get(value)));
        } catch (IllegalAccessException e) {
          throw new IllegalStateException("the field " + field + " cannot be read", e);
        }
      }
    }
    return parts;
  }

  private static List<Literal> each(Collection<?> values) {
    return values.stream().map(ReplyLiterals::of).toList();
  }

  private static Literal sorted(Form form, List<Literal> parts) {
    return new Literal(
        form, "", parts.stream().sorted(Comparator.comparing(Literal::toString)).toList());
  }
}
