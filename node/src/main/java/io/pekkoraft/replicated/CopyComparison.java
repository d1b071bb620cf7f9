package io.pekkoraft.replicated;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import scala.Product;

/**
 * Walks through a state and the copy that its serializer has read back, and describes each
 * difference that a deterministic handler could notice. It reports some differences that {@code
 * equals} ignores, such as a lost iteration order. Conversely, it ignores some differences that
 * affect the serialized bytes, such as the order of a {@code HashSet}.
 *
 * <p>The descriptions name fields and classes. They never contain keys or values of the state.
 */
final class CopyComparison {
  private static final int MAX_DIFFERENCES = 20;
  private static final int MAX_PATH_CHARS = 200;

  /**
   * An immutable value is remembered as visited only if it has more parts than this. For a smaller
   * value, it is cheaper to repeat the comparison.
   */
  private static final int MANY_PARTS = 64;

  private static final String DECLARE =
      "Declare it with the class that the handlers rely on, or use @JsonDeserialize(as = ...)";
  private static final String KEEP_ORDER = "Make the serializer keep the order";
  private static final String KEEP =
      "Make the serializer write and read it, or mark it as transient if it is only a cache";

  /**
   * A place in the state.
   *
   * @param isEqual whether an enclosing object has a custom {@code equals} and equals its copy. Any
   *     fields that differ inside that object are then assumed to be caches
   * @param isInRecord whether this place is a field of an immutable object that is nested in the
   *     state
   */
  private record Place(@Nullable Place parent, String step, boolean isEqual, boolean isInRecord) {
    Place at(String next) {
      return new Place(this, next, isEqual, false);
    }

    String path() {
      String path =
          parent == null ? step : parent.path() + (step.contains("*") ? step : "." + step);
      return path.substring(0, Math.min(path.length(), MAX_PATH_CHARS));
    }
  }

  private record Visited(Object copy, Place place) {}

  private final ChangesInPlace changes;
  private final IdentityHashMap<Object, Visited> visited = new IdentityHashMap<>();
  private final Set<String> found = new LinkedHashSet<>();
  private long compared;

  private CopyComparison(ChangesInPlace changes) {
    this.changes = changes;
  }

  /** Returns a mutable set of the differences, each with the path of its field and a remedy. */
  static Set<String> differences(Object state, Object copy, ChangesInPlace changes) {
    CopyComparison comparison = new CopyComparison(changes);
    comparison.compare(
        state, copy, new Place(null, state.getClass().getSimpleName(), false, false));
    return comparison.found;
  }

  private void compare(@Nullable Object value, @Nullable Object copy, Place place) {
    compared++;
    if (isSame(value, copy) || isSameScalar(value, copy) || found.size() >= MAX_DIFFERENCES) {
      return;
    }
    if (value == null || copy == null) {
      valueDiffers(place, value == null ? "is null, and comes back with a value" : "is lost", KEEP);
    } else if (value instanceof Optional<?> one && copy instanceof Optional<?> other) {
      compare(one.orElse(null), other.orElse(null), place);
    } else if (value instanceof Object[] one && copy instanceof Object[] other) {
      compareInOrder(Arrays.asList(one), Arrays.asList(other), place, place.at("[*]"));
    } else if (value.getClass().isArray()) {
      requireEqual(Objects.deepEquals(value, copy), value, copy, place);
    } else if (value instanceof Map
        || value instanceof Collection
        || (ScalaValues.isCollection(value) && ScalaValues.isCollection(copy))
        || (value instanceof Product && value.getClass() == copy.getClass())) {
      compareOnce(value, copy, place);
    } else if (ValueClass.of(value).isOpaque() || value.getClass() != copy.getClass()) {
      requireEqual(areEqual(value, copy), value, copy, place);
    } else {
      compareOnce(value, copy, place);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(@Nullable Object one, @Nullable Object other) {
    return one == other;
  }

  private static boolean isSameScalar(@Nullable Object value, @Nullable Object copy) {
    return (value instanceof String || value instanceof Long || value instanceof Integer)
        && value.equals(copy);
  }

  /** Falls back to {@code toString} for a class without {@code equals}, such as AtomicLong. */
  private static boolean areEqual(Object value, Object copy) {
    ValueClass type = ValueClass.of(value);
    return type.hasEquals()
        ? value.equals(copy)
        : value.getClass() == copy.getClass()
            && (!type.hasToString() || value.toString().equals(copy.toString()));
  }

  private void requireEqual(boolean isEqual, Object value, Object copy, Place place) {
    if (!isEqual && value.getClass() == copy.getClass()) {
      valueDiffers(place, "comes back with another value", KEEP);
    } else if (!isEqual) {
      valueDiffers(place, otherClass(value, copy), DECLARE);
    }
  }

  // --- objects that the state refers to twice

  private void compareOnce(Object value, Object copy, Place place) {
    Visited first = visited.get(value);
    if (first != null && isSame(first.copy(), copy)) {
      return;
    }
    if (!ValueClass.of(value).isMutable()) {
      long before = compared;
      visited.put(value, new Visited(copy, place)); // one of its parts may refer back to it
      compareParts(value, copy, place);
      if (compared - before <= MANY_PARTS) {
        visited.remove(value);
      }
    } else if (first == null) {
      visited.put(value, new Visited(copy, place));
      compareParts(value, copy, place);
    } else if ((changes.areAllInPlace() && !place.isInRecord())
        || changes.hasChanged(value, ValueClass.shallowHash(value))) {
      // Records and copy-on-write states often refer twice to a mutable object that is never
      // modified. So in a record or such a state, a shared object is reported only after it has
      // changed.
      differs(
          place,
          "is the same mutable object as %s, and comes back as two".formatted(first.place().path()),
          "Keep it in one place and refer to it by a key, or make it immutable");
    }
  }

  private void compareParts(Object value, Object copy, Place place) {
    if (ScalaValues.isCollection(value) && ScalaValues.isCollection(copy)) {
      if (ScalaValues.isOrdered(value) && !ScalaValues.isOrdered(copy)) {
        differs(place, otherClass(value, copy) + ", which loses its order", DECLARE);
      } else if (ScalaValues.isOrdered(value)
          && isReordered(ScalaValues.keys(value), ScalaValues.keys(copy))) {
        differs(place, "comes back in another order", KEEP_ORDER);
      }
      compareParts(ScalaValues.asJava(value), ScalaValues.asJava(copy), place);
    } else if (value instanceof Map<?, ?> one && copy instanceof Map<?, ?> other) {
      compareOrder(one, other, one.keySet(), other.keySet(), place);
      Place values = place.at("[*]");
      if (areEqualInOrder(one.keySet(), other.keySet())) { // usual case: no lookup by key
        compareInOrder(one.keySet(), other.keySet(), place, place.at("{*}"));
        compareInOrder(one.values(), other.values(), place, values);
      } else {
        pair(one, other, place, (mine, copied) -> compare(mine, copied, values));
      }
    } else if (value instanceof Set<?> one && copy instanceof Set<?> other) {
      compareOrder(one, other, one, other, place);
      pair(asKeys(one), asKeys(other), place, (mine, copied) -> {});
    } else if (value instanceof Collection<?> one
        && copy instanceof Collection<?> other
        && (one instanceof Set) == (other instanceof Set)
        && (one instanceof PriorityQueue) == (other instanceof PriorityQueue)) {
      compareInOrder(one, other, place, place.at("[*]"));
    } else if (value instanceof Map || value instanceof Collection) {
      differs(place, otherClass(value, copy), DECLARE);
    } else if (value instanceof Product one && copy instanceof Product other) {
      compareElements(one, other, place);
    } else {
      compareFields(value, copy, place);
    }
  }

  /**
   * Compares the elements of a Scala {@code Product}, such as a case class. Its other fields are
   * skipped, because they are mostly lazy values.
   */
  private void compareElements(Product value, Product copy, Place place) {
    for (int i = 0; i < value.productArity(); i++) {
      compare(
          value.productElement(i),
          copy.productElement(i),
          new Place(place, value.productElementName(i), place.isEqual(), place.parent() != null));
    }
  }

  private void compareFields(Object value, Object copy, Place place) {
    ValueClass type = ValueClass.of(value);
    boolean hasOwnEquals = type.hasEquals() && !(value instanceof Record);
    boolean isEqual = place.isEqual() || (hasOwnEquals && value.equals(copy));
    boolean isRecord = !type.isMutable() && place.parent() != null;
    for (Field field : type.fields()) {
      if (!Modifier.isTransient(field.getModifiers()) || (hasOwnEquals && !isEqual)) {
        compare(
            ValueClass.read(field, value),
            ValueClass.read(field, copy),
            new Place(place, field.getName(), isEqual, isRecord));
      }
    }
  }

  // --- collections

  private void compareInOrder(
      Collection<?> value, Collection<?> copy, Place place, Place elements) {
    if (value.size() != copy.size()) {
      valueDiffers(place, "comes back with other elements", KEEP);
      return;
    }
    Iterator<?> copied = copy.iterator();
    for (Object element : value) {
      compare(element, copied.next(), elements);
    }
  }

  private static boolean areEqualInOrder(Set<?> keys, Set<?> copies) {
    if (keys.size() != copies.size()) {
      return false;
    }
    Iterator<?> copied = copies.iterator();
    for (Object key : keys) {
      if (!Objects.equals(key, copied.next())) {
        return false;
      }
    }
    return true;
  }

  private static Map<?, ?> asKeys(Set<?> set) {
    Map<@Nullable Object, Boolean> keys = new HashMap<>();
    set.forEach(element -> keys.put(element, true));
    return keys;
  }

  /**
   * Matches each key of the map with the equal key in the copy, and passes their two values to the
   * consumer. If exactly one key in each map has no match, those two keys are compared, to find the
   * field in which they differ.
   */
  private void pair(
      Map<?, ?> value,
      Map<?, ?> copy,
      Place place,
      BiConsumer<@Nullable Object, @Nullable Object> values) {
    Map<@Nullable Object, Pair> copies = new HashMap<>();
    copy.forEach((key, copied) -> copies.put(key, new Pair(key, copied)));
    Place keys = place.at("{*}");
    List<Pair> unpaired = new ArrayList<>();
    value.forEach(
        (key, mine) -> {
          Pair copied = copies.remove(key);
          if (copied == null) {
            unpaired.add(new Pair(key, mine));
          } else {
            compare(key, copied.key(), keys);
            values.accept(mine, copied.value());
          }
        });
    if (unpaired.size() == 1 && copies.size() == 1) {
      Pair copied = copies.values().iterator().next();
      compare(unpaired.get(0).key(), copied.key(), keys);
      values.accept(unpaired.get(0).value(), copied.value());
    } else if (!unpaired.isEmpty() || !copies.isEmpty()) {
      valueDiffers(keys, "has keys or elements that do not come back equal", DECLARE);
    }
  }

  private record Pair(@Nullable Object key, @Nullable Object value) {}

  private void compareOrder(Object value, Object copy, Set<?> keys, Set<?> copies, Place place) {
    if (!isOrdered(value, keys) || (keys.size() <= 1 && !ValueClass.of(value).isMutable())) {
      return;
    }
    if (!isOrdered(copy, copies)) {
      differs(place, otherClass(value, copy) + ", which loses its order", DECLARE);
    } else if (hasComparator(value) && isSorted(copy) && !hasComparator(copy)) {
      differs(place, "comes back without its comparator", "Use keys that are Comparable");
    } else if (isReordered(keys, copies)) {
      differs(place, "comes back in another order", KEEP_ORDER);
    } else if (isSorted(value)
        && !isSorted(copy)
        && ValueClass.of(value).isMutable()
        && (changes.areAllInPlace() || changes.hasChanged(value, ValueClass.shallowHash(keys)))) {
      differs(place, otherClass(value, copy) + ", which does not sort new elements", DECLARE);
    }
  }

  private static boolean isReordered(Set<?> keys, Set<?> copies) {
    return !areEqualInOrder(keys, copies) && new HashSet<>(keys).equals(new HashSet<>(copies));
  }

  private static boolean isOrdered(Object collection, Set<?> keys) {
    return isSorted(collection) || keys.spliterator().hasCharacteristics(Spliterator.ORDERED);
  }

  private static boolean isSorted(Object collection) {
    return collection instanceof SortedMap
        || collection instanceof SortedSet
        || collection instanceof EnumMap
        || collection instanceof EnumSet;
  }

  private static boolean hasComparator(Object collection) {
    Comparator<?> order =
        collection instanceof SortedMap<?, ?> map
            ? map.comparator()
            : collection instanceof SortedSet<?> set ? set.comparator() : null;
    return order != null && !order.equals(Comparator.naturalOrder());
  }

  // --- descriptions

  private static String otherClass(Object value, Object copy) {
    return "is a %s, and comes back as a %s"
        .formatted(value.getClass().getName(), copy.getClass().getName());
  }

  private void valueDiffers(Place place, String how, String remedy) {
    if (!place.isEqual()) {
      differs(place, how, remedy);
    }
  }

  private void differs(Place place, String how, String remedy) {
    found.add(place.path() + " " + how + ". " + remedy);
  }
}
