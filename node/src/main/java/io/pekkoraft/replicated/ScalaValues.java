package io.pekkoraft.replicated;

import scala.collection.Map;
import scala.collection.Seq;
import scala.collection.Set;
import scala.collection.SortedOps;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Opens Scala's collections to {@link CopyComparison}. Their {@code equals} takes a {@code Long}
 * for an {@code Integer}, although a handler that unboxes the wrong one fails.
 */
final class ScalaValues {

  private ScalaValues() {}

  static boolean isCollection(Object value) {
    return value instanceof Map || value instanceof Set || value instanceof Seq;
  }

  /** A view of what {@link #isCollection} accepts. */
  static Object asJava(Object collection) {
    if (collection instanceof Map<?, ?> map) {
      return CollectionConverters.asJava(map);
    }
    return collection instanceof Set<?> set
        ? CollectionConverters.asJava(set)
        : CollectionConverters.asJava((Seq<?>) collection);
  }

  /** A view of a set, or of the keys of a map, in their order. */
  static java.util.Set<?> keys(Object collection) {
    return collection instanceof Map<?, ?> map
        ? CollectionConverters.asJava(map).keySet()
        : CollectionConverters.asJava((Set<?>) collection);
  }

  /** Whether it is a set or map that promises an order. */
  static boolean isOrdered(Object collection) {
    return collection instanceof SortedOps
        || collection instanceof scala.collection.SeqMap
        || collection instanceof scala.collection.immutable.ListSet
        || collection instanceof scala.collection.mutable.LinkedHashSet;
  }
}
