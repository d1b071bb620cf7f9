package io.pekkoraft.values;

import io.pekkoraft.callback.UserCode;
import java.lang.reflect.Field;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The {@link ValueDigest} of a value, with the share of each field, so that a change has a name.
 */
public final class FieldDigests {
  private static final int MAX_NAMES = 8;
  private static final long[] ABSENT = {0};

  private final Map<Field, long[]> sums = new IdentityHashMap<>();
  private final long whole;

  public FieldDigests(Object value) {
    // The application's own collections may throw, which must not stop the group.
    whole = UserCode.call(() -> ValueDigest.of(value, this::add), thrown -> ValueDigest.UNKNOWN);
  }

  private void add(Field field, long content) {
    sums.computeIfAbsent(field, any -> new long[1])[0] += content;
  }

  /**
   * Returns the names of the fields that have changed, and of those that contain them. The list is
   * empty only if the value has kept its digest.
   */
  public List<String> changedIn(Object value) {
    FieldDigests now = new FieldDigests(value);
    if (now.whole == whole) {
      return List.of();
    }
    List<String> names =
        Stream.concat(sums.keySet().stream(), now.sums.keySet().stream())
            .filter(field -> sumOf(field) != now.sumOf(field))
            .map(field -> field.getDeclaringClass().getSimpleName() + "." + field.getName())
            .distinct()
            .sorted()
            .limit(MAX_NAMES)
            .toList();
    return names.isEmpty() ? List.of(value.getClass().getSimpleName()) : names;
  }

  private long sumOf(Field field) {
    return sums.getOrDefault(field, ABSENT)[0];
  }
}
