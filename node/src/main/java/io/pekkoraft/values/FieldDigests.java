package io.pekkoraft.values;

import io.pekkoraft.callback.UserCode;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The digests of each field in one value, so that a change of that value has a name. Unlike the
 * {@link ValueDigest} that members compare, they cover caches, and the order of ordered sets and
 * maps.
 */
public final class FieldDigests {
  private static final int MAX_NAMES = 8;
  private static final long[] ABSENT = {0};

  private final IdentityHashMap<Field, long[]> sums = new IdentityHashMap<>();

  /** The contents of the caches that are not null, 0, false or empty. */
  private final IdentityHashMap<Field, Set<Long>> filled = new IdentityHashMap<>();

  private final Class<?> type;
  private final long data;

  public FieldDigests(Object value) {
    type = value.getClass();
    // The application's own collections may throw, which must not stop the group.
    data = UserCode.call(() -> ValueDigest.of(value, this), thrown -> ValueDigest.UNKNOWN);
  }

  void add(Field field, long content) {
    sums.computeIfAbsent(field, any -> new long[1])[0] += content;
  }

  void addCache(Field field, long content) {
    add(field, content);
    if (content != 0) {
      filled.computeIfAbsent(field, any -> new HashSet<>()).add(content);
    }
  }

  /** Returns whether nothing has changed, except that empty caches may have been filled. */
  public boolean extend(FieldDigests earlier) {
    if (data == ValueDigest.UNKNOWN || earlier.data == ValueDigest.UNKNOWN) {
      return true;
    }
    return data == earlier.data
        && earlier.filled.entrySet().stream()
            .allMatch(
                was -> filled.getOrDefault(was.getKey(), Set.of()).containsAll(was.getValue()));
  }

  public boolean haveCachesOf(FieldDigests earlier) {
    return Stream.concat(filled.keySet().stream(), earlier.filled.keySet().stream())
        .allMatch(field -> sumOf(field) == earlier.sumOf(field));
  }

  /** Names the fields that have changed, and those that contain them. */
  public String changesSince(FieldDigests earlier) {
    List<String> names =
        Stream.concat(sums.keySet().stream(), earlier.sums.keySet().stream())
            .filter(field -> sumOf(field) != earlier.sumOf(field))
            .map(field -> field.getDeclaringClass().getSimpleName() + "." + field.getName())
            .distinct()
            .sorted()
            .limit(MAX_NAMES)
            .toList();
    return names.isEmpty() ? type.getSimpleName() : String.join(", ", names);
  }

  private long sumOf(Field field) {
    return sums.getOrDefault(field, ABSENT)[0];
  }
}
