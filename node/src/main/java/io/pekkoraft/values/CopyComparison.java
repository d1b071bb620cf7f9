package io.pekkoraft.values;

import static io.pekkoraft.values.Remedies.AS_STORED;
import static io.pekkoraft.values.Remedies.DECLARE;
import static io.pekkoraft.values.Remedies.DECLARE_OR_COPY;
import static io.pekkoraft.values.Remedies.KEEP;
import static io.pekkoraft.values.Remedies.KEEP_ORDER;
import static io.pekkoraft.values.Remedies.NATURAL_ORDER;
import static io.pekkoraft.values.Remedies.NO_FALLBACK;
import static io.pekkoraft.values.Remedies.NO_SCALA_ENUM;
import static io.pekkoraft.values.Remedies.ONCE;
import static io.pekkoraft.values.Remedies.ONE_PLACE;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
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
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import scala.Product;

/**
 * Walks through a value and the copy that its serializer has read back, and describes each
 * difference that deterministic code could notice. It reports some differences that {@code equals}
 * ignores, such as a lost iteration order. Conversely, it ignores some differences that affect the
 * serialized bytes, such as the order of a {@code HashSet}.
 *
 * <p>The descriptions name fields and classes. They never contain keys or values.
 */
final class CopyComparison {
  private static final int MAX_DIFFERENCES = 20;
  private static final int MAX_PATH_CHARS = 200;

  /**
   * An immutable value is remembered as visited only if it has more parts than this. For a smaller
   * value, it is cheaper to repeat the comparison.
   */
  private static final int MANY_PARTS = 64;

  /**
   * The class of a {@code LinkedHashMap}'s keys. Jackson reads every {@code Map} as such a map, so
   * the order of this set does not show that the programmer wants one.
   */
  private static final Class<?> LINKED_KEYS = new LinkedHashMap<>().keySet().getClass();

  private static final Pattern IDENTITY_HASH = Pattern.compile("@\\p{XDigit}+");

  /**
   * A place in the value.
   *
   * @param isEqual whether an enclosing object has a custom {@code equals} and equals its copy
   * @param isInRecord whether this place is a field of an immutable object that is nested in the
   *     value
   */
  private record Place(
      @Nullable Place parent, String step, int level, boolean isEqual, boolean isInRecord) {
    Place at(String next) {
      return at(next, isEqual, false);
    }

    Place at(String next, boolean isEqual, boolean isInRecord) {
      return new Place(this, next, level + 1, isEqual, isInRecord);
    }

    String path() {
      String path =
          parent == null ? step : parent.path() + (step.contains("*") ? step : "." + step);
      return path.substring(0, Math.min(path.length(), MAX_PATH_CHARS));
    }
  }

  private record Visited(Object copy, Place place) {}

  private final @Nullable ChangesInPlace changes;

  /** The comparison for which this one tries whether two keys belong together. */
  private final @Nullable CopyComparison outer;

  private final IdentityHashMap<Object, Visited> visited = new IdentityHashMap<>();

  /** The further copies of the mutable objects that the value refers to more than once. */
  private final IdentityHashMap<Object, Object> duplicates = new IdentityHashMap<>(0);

  private final Set<String> found = new LinkedHashSet<>();

  /** The fields of a state that were taken for caches, and that members compare all the same. */
  private final Set<String> doubtful = new LinkedHashSet<>();

  /** The transient fields and the caches in which the copy may differ. */
  private final Set<Field> skipped = new HashSet<>(0);

  private long compared;

  private CopyComparison(@Nullable ChangesInPlace changes, @Nullable CopyComparison outer) {
    this.changes = changes;
    this.outer = outer;
  }

  /**
   * Returns the differences, each with the path of its field and a remedy.
   *
   * @param changes the changes of a state, or null for a value that nobody changes any more
   * @param lost gets the transient fields and caches that the copy may lack, which are no
   *     differences
   */
  static Set<String> differences(
      Object value, Object copy, @Nullable ChangesInPlace changes, Set<String> lost) {
    CopyComparison comparison = new CopyComparison(changes, null);
    comparison.compare(
        value, copy, new Place(null, value.getClass().getSimpleName(), 0, false, false));
    for (Field field : comparison.skipped) {
      lost.add(field.getDeclaringClass().getSimpleName() + "." + field.getName());
    }
    // A member that reads such a copy from its snapshot would be contradicted.
    boolean hasOtherDigest =
        comparison.found.isEmpty()
            && !comparison.doubtful.isEmpty()
            && ValueDigest.of(value) != ValueDigest.of(copy);
    return hasOtherDigest ? comparison.doubtful : comparison.found;
  }

  private void compare(@Nullable Object value, @Nullable Object copy, Place place) {
    compared++;
    if (isSame(value, copy) || isSameScalar(value, copy) || found.size() >= MAX_DIFFERENCES) {
      return;
    }
    if (place.level() > LargeStack.MAX_LEVELS) {
      differs(place, "is nested too deeply", "Use at most " + LargeStack.MAX_LEVELS + " levels");
    } else if (value == null) {
      differs(place, "is null, and comes back with a value", NO_FALLBACK);
    } else if (copy == null) {
      differs(place, "is lost", KEEP);
    } else if (value instanceof Optional<?> one && copy instanceof Optional<?> other) {
      compare(one.orElse(null), other.orElse(null), place);
    } else if (value instanceof AtomicReference<?> one
        && copy instanceof AtomicReference<?> other) {
      compare(one.get(), other.get(), place.at("value"));
    } else if (value instanceof Object[] one && copy instanceof Object[] other) {
      compareInOrder(Arrays.asList(one), Arrays.asList(other), place, place.at("[*]"));
    } else if (value.getClass().isArray()) {
      requireEqual(Objects.deepEquals(value, copy), value, copy, place);
    } else if (ScalaValues.isSingletonCase(value) && !value.equals(copy)) {
      differs(place, "comes back as another instance", NO_SCALA_ENUM);
    } else if (value instanceof Map
        || value instanceof Collection
        || (ScalaValues.isCollection(value) && ScalaValues.isCollection(copy))
        || (value instanceof Product && value.getClass() == copy.getClass())) {
      compareOnce(value, copy, place);
    } else if (ValueClass.of(value).isOpaque()) {
      requireEqual(areEqual(value, copy), value, copy, place);
    } else if (value.getClass() != copy.getClass()) {
      // The equals of a superclass does not see what the subclass has added.
      requireEqual(!copy.getClass().isInstance(value) && areEqual(value, copy), value, copy, place);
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
    if (value instanceof ZonedDateTime one && copy instanceof ZonedDateTime other) {
      // The zones "Z" and "UTC" have the same rules.
      return one.isEqual(other) && one.getZone().normalized().equals(other.getZone().normalized());
    }
    ValueClass type = ValueClass.of(value);
    return type.hasEquals()
        ? value.equals(copy)
        : value.getClass() == copy.getClass()
            && (!type.hasToString() || textOf(value).equals(textOf(copy)));
  }

  private static String textOf(Object value) {
    return IDENTITY_HASH.matcher(value.toString()).replaceAll("");
  }

  private void requireEqual(boolean isEqual, Object value, Object copy, Place place) {
    if (!isEqual) {
      boolean hasItsClass = value.getClass() == copy.getClass();
      differs(
          place,
          hasItsClass ? "comes back with another value" : otherClass(value, copy),
          Remedies.of(value, copy));
    }
  }

  // --- objects that the value refers to twice

  private void compareOnce(Object value, Object copy, Place place) {
    for (CopyComparison level = this; level != null; level = level.outer) {
      Visited earlier = level.visited.get(value);
      if (earlier != null && isSame(earlier.copy(), copy)) {
        return;
      }
    }
    Visited first = visited.get(value);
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
    } else if (changes != null
        && ((changes.areAllInPlace() && !place.isInRecord())
            || changes.hasChanged(value, ValueClass.shallowHash(value)))) {
      // Records and copy-on-write states often refer twice to a mutable object that is never
      // modified. So in a record or such a state, a shared object is reported only after it has
      // changed.
      differs(
          place,
          "is the same mutable object as %s, and comes back as two".formatted(first.place().path()),
          ONE_PLACE);
    } else if (duplicates.put(copy, value) == null) {
      compareParts(value, copy, place);
    }
  }

  private void compareParts(Object value, Object copy, Place place) {
    if (ScalaValues.isCollection(value) && ScalaValues.isCollection(copy)) {
      if (ScalaValues.isOrdered(value) && !ScalaValues.isOrdered(copy)) {
        differs(place, otherClass(value, copy) + ", which loses its order", DECLARE_OR_COPY);
      } else if (ScalaValues.isOrdered(value)
          && isReordered(ScalaValues.keys(value), ScalaValues.keys(copy))) {
        differs(place, "comes back in another order", KEEP_ORDER);
      }
      compareParts(ScalaValues.asJava(value), ScalaValues.asJava(copy), place);
    } else if (value instanceof Map<?, ?> one && copy instanceof Map<?, ?> other) {
      compareOrder(one, other, one.keySet(), other.keySet(), place);
      if (areEqualInOrder(one.keySet(), other.keySet())) { // usual case: no lookup by key
        compareInOrder(one.keySet(), other.keySet(), place, place.at("{*}"));
        compareInOrder(one.values(), other.values(), place, place.at("[*]"));
      } else {
        pair(one, other, place);
      }
    } else if (value instanceof Set<?> one && copy instanceof Set<?> other) {
      if (one.getClass() != LINKED_KEYS) {
        compareOrder(one, other, one, other, place);
      }
      pair(asKeys(one), asKeys(other), place);
    } else if (value instanceof Collection<?> one
        && copy instanceof Collection<?> other
        && (one instanceof Set) == (other instanceof Set)
        && (one instanceof PriorityQueue) == (other instanceof PriorityQueue)) {
      if (comparatorOf(one) != null && comparatorOf(other) == null) {
        differs(place, "comes back without its comparator", NATURAL_ORDER);
      }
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
          place.at(value.productElementName(i), place.isEqual(), place.parent() != null));
    }
  }

  private void compareFields(Object value, Object copy, Place place) {
    ValueClass type = ValueClass.of(value);
    boolean hasOwnEquals = type.hasEquals() && !(value instanceof Record);
    boolean isEqual = place.isEqual() || (hasOwnEquals && value.equals(copy));
    boolean isRecord = !type.isMutable() && place.parent() != null;
    for (Field field : type.fields()) {
      Object mine = ValueClass.read(field, value);
      Object copied = ValueClass.read(field, copy);
      if (Modifier.isTransient(field.getModifiers()) && (!hasOwnEquals || isEqual)) {
        skip(field, mine, copied);
      } else if (!isEqual
          || !mayBeCache(field, mine, copied)
          || gainsValue(value, field, mine, copied)) {
        compare(mine, copied, place.at(field.getName(), isEqual, isRecord));
      } else if (changes != null && !Objects.deepEquals(mine, copied)) {
        skip(field, mine, copied);
        if (doubtful.size() < MAX_DIFFERENCES
            && StoredNames.ofClass(value).compared(field).isPresent()) {
          doubtful.add(
              place.at(field.getName()).path() + " comes back with another value. " + AS_STORED);
        }
      }
    }
  }

  /** Calls no {@code equals} of the application, because a field may refer to the whole state. */
  private void skip(Field field, @Nullable Object mine, @Nullable Object copied) {
    if (!(field.getType().isPrimitive() ? Objects.equals(mine, copied) : isSame(mine, copied))) {
      skipped.add(field);
    }
  }

  /**
   * Returns whether a null comes back as what its getter returns instead. The copy is equal now,
   * but it would not follow later changes of that fallback. A constant default does no harm in a
   * message. In a state it does, because members with and without a snapshot would differ in a test
   * for null.
   */
  private boolean gainsValue(
      Object owner, Field field, @Nullable Object mine, @Nullable Object copied) {
    if (mine != null || copied == null) {
      return false;
    }
    boolean mayBeDefault = changes == null || AccessorTrial.isEmptyCollection(copied);
    return StoredNames.ofClass(owner)
        .compared(field)
        .filter(named -> !(mayBeDefault && Objects.deepEquals(copied, named.ifNull())))
        .isPresent();
  }

  /**
   * Returns whether a field of an object that equals its copy may be a cache, a buffer or a helper.
   * The other fields are compared all the same, because many an {@code equals} looks only at an id.
   */
  private static boolean mayBeCache(Field field, @Nullable Object mine, @Nullable Object copied) {
    return field.getType().isPrimitive()
        || field.getType().isArray()
        || mine == null
        || copied == null
        || (copied instanceof Map<?, ?> map && map.isEmpty() && !map.equals(mine))
        || (mine.getClass() != copied.getClass() && !ValueClass.of(mine).isOpaque());
  }

  // --- collections

  private void compareInOrder(
      Collection<?> value, Collection<?> copy, Place place, Place elements) {
    if (value.size() != copy.size()) {
      differs(place, "comes back with other elements", copy.size() > value.size() ? ONCE : KEEP);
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
    Map<@Nullable Object, Boolean> keys = new LinkedHashMap<>();
    set.forEach(element -> keys.put(element, true));
    return keys;
  }

  /** Matches each key of the map with its copy, and compares the keys and their values. */
  private void pair(Map<?, ?> value, Map<?, ?> copy, Place place) {
    if (value.size() != copy.size()) {
      differs(place, "comes back with other elements", KEEP);
      return;
    }
    Map<@Nullable Object, Pair> copies = new LinkedHashMap<>();
    copy.forEach((key, copied) -> copies.put(key, new Pair(key, copied)));
    List<Pair> unpaired = new ArrayList<>();
    value.forEach((key, mine) -> {
      Pair copied = copies.remove(key);
      if (copied == null) {
        unpaired.add(new Pair(key, mine));
      } else {
        comparePairs(new Pair(key, mine), copied, place);
      }
    });
    pairByContent(unpaired, copies.values(), place);
  }

  /**
   * Matches the keys that equal no key of the copy. Such a key has changed, or its {@code equals}
   * compares identities. The first difference ends the search, which could take long otherwise.
   */
  private void pairByContent(List<Pair> unpaired, Collection<Pair> copies, Place place) {
    Map<Integer, List<Pair>> byHash = new LinkedHashMap<>();
    for (Pair copied : copies) {
      byHash.computeIfAbsent(roughHash(copied.key()), any -> new ArrayList<>()).add(copied);
    }
    int before = found.size();
    for (int i = 0; i < unpaired.size() && found.size() == before && !byHash.isEmpty(); i++) {
      Pair mine = unpaired.get(i);
      List<Pair> alike = byHash.get(roughHash(mine.key()));
      Pair closest =
          closest(
              mine,
              alike != null ? alike : byHash.values().stream().flatMap(List::stream).toList(),
              place);
      byHash.computeIfPresent(
          roughHash(closest.key()),
          (hash, left) -> left.removeIf(it -> isSame(it, closest)) && left.isEmpty() ? null : left);
      comparePairs(mine, closest, place);
    }
  }

  private Pair closest(Pair mine, List<Pair> candidates, Place place) {
    Pair closest = candidates.get(0);
    int fewest = candidates.size() == 1 ? 0 : Integer.MAX_VALUE;
    for (int i = 0; i < candidates.size() && fewest > 0; i++) {
      CopyComparison trial = new CopyComparison(null, this);
      trial.comparePairs(mine, candidates.get(i), place);
      if (trial.found.size() < fewest) {
        fewest = trial.found.size();
        closest = candidates.get(i);
      }
    }
    return closest;
  }

  private static int roughHash(@Nullable Object key) {
    return key == null ? 0 : ValueClass.roughHash(key);
  }

  private void comparePairs(Pair mine, Pair copied, Place place) {
    compare(mine.key(), copied.key(), place.at("{*}"));
    compare(mine.value(), copied.value(), place.at("[*]"));
  }

  private record Pair(@Nullable Object key, @Nullable Object value) {}

  private void compareOrder(Object value, Object copy, Set<?> keys, Set<?> copies, Place place) {
    boolean mayGrow = changes != null && ValueClass.of(value).isMutable();
    Comparator<?> order = comparatorOf(value);
    // Any other comparator than this one may also decide which keys are the same.
    boolean onlySorts = order == null || order.equals(Comparator.reverseOrder());
    if (!isOrdered(value, keys) || (keys.size() <= 1 && !mayGrow && onlySorts)) {
      return;
    }
    if (!isOrdered(copy, copies)) {
      differs(place, otherClass(value, copy) + ", which loses its order", DECLARE_OR_COPY);
    } else if (order != null && comparatorOf(copy) == null && (isSorted(copy) || !onlySorts)) {
      differs(place, "comes back without its comparator", NATURAL_ORDER);
    } else if (isReordered(keys, copies)) {
      differs(place, "comes back in another order", KEEP_ORDER);
    } else if (mayGrow && isSorted(value) && !isSorted(copy) && changesInPlace(value, keys)) {
      differs(
          place, otherClass(value, copy) + ", which does not sort new elements", DECLARE_OR_COPY);
    } else if (mayGrow && value.getClass() != copy.getClass() && evicts(value)) {
      differs(place, otherClass(value, copy) + ", which evicts nothing", "Evict in the handlers");
    } else if (mayGrow && isInAccessOrder(value) && !isInAccessOrder(copy)) {
      differs(place, "comes back without its access order", "Remove a key and put it again");
    }
  }

  private boolean changesInPlace(Object collection, Set<?> keys) {
    return changes != null
        && (changes.areAllInPlace()
            || changes.hasChanged(collection, ValueClass.shallowHash(keys)));
  }

  private static boolean evicts(Object map) {
    return map instanceof LinkedHashMap
        && map.getClass() != LinkedHashMap.class
        && Stream.of(map.getClass().getDeclaredMethods())
            .anyMatch(method -> method.getName().equals("removeEldestEntry"));
  }

  /** A {@code LinkedHashMap} does not tell its kind of order, so this tries it on a clone. */
  @SuppressWarnings("unchecked") // the clone is empty
  private static boolean isInAccessOrder(Object map) {
    // A subclass may reject the keys of the probe, or evict them.
    if (map.getClass() != LinkedHashMap.class) {
      return false;
    }
    Map<Integer, Integer> probe = (Map<Integer, Integer>) ((LinkedHashMap<?, ?>) map).clone();
    probe.clear();
    probe.putAll(new TreeMap<>(Map.of(1, 1, 2, 2)));
    return probe.get(1) != null && probe.keySet().iterator().next() == 2;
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

  /** Returns the comparator of a collection, or null if it has none or uses the natural order. */
  private static @Nullable Comparator<?> comparatorOf(Object collection) {
    Comparator<?> order = null;
    if (collection instanceof SortedMap<?, ?> map) {
      order = map.comparator();
    } else if (collection instanceof SortedSet<?> set) {
      order = set.comparator();
    } else if (collection instanceof PriorityQueue<?> queue) {
      order = queue.comparator();
    }
    return Comparator.naturalOrder().equals(order) ? null : order;
  }

  // --- descriptions

  private static String otherClass(Object value, Object copy) {
    return "is a %s, and comes back as a %s"
        .formatted(value.getClass().getName(), copy.getClass().getName());
  }

  private void differs(Place place, String how, String remedy) {
    found.add(place.path() + " " + how + ". " + remedy);
  }
}
