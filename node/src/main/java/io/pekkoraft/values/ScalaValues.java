package io.pekkoraft.values;

import scala.Product;
import scala.collection.Map;
import scala.collection.Seq;
import scala.collection.Set;
import scala.collection.SortedOps;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Helps to compare Scala's values with their copies. The {@code equals} method of Scala's
 * collections is too lenient: it treats a {@code Long} and an {@code Integer} as equal, although a
 * handler that unboxes the wrong one fails.
 */
public final class ScalaValues {

  private ScalaValues() {}

  /**
   * Returns whether the value is a Scala 3 enum case without fields, which is compiled to an
   * anonymous class that implements {@code Product}. Pattern matching recognizes only the original
   * instance, but a serializer may create a second one.
   */
  static boolean isSingletonCase(Object value) {
    return value instanceof Product product
        && product.productArity() == 0
        && value.getClass().isAnonymousClass();
  }

  public static boolean isCollection(Object value) {
    return value instanceof Map || value instanceof Set || value instanceof Seq;
  }

  /** Returns a Java view of a Scala map, set or sequence. */
  public static Object asJava(Object collection) {
    if (collection instanceof Map<?, ?> map) {
      return CollectionConverters.asJava(map);
    }
    return collection instanceof Set<?> set
        ? CollectionConverters.asJava(set)
        : CollectionConverters.asJava((Seq<?>) collection);
  }

  /** Returns a Java view of a set or of a map's keys, in iteration order. */
  static java.util.Set<?> keys(Object collection) {
    return collection instanceof Map<?, ?> map
        ? CollectionConverters.asJava(map).keySet()
        : CollectionConverters.asJava((Set<?>) collection);
  }

  /** Returns whether the collection is a set or map with a defined iteration order. */
  static boolean isOrdered(Object collection) {
    return collection instanceof SortedOps
        || collection instanceof scala.collection.SeqMap
        || collection instanceof scala.collection.immutable.ListSet
        || collection instanceof scala.collection.mutable.LinkedHashSet;
  }
}
