package io.pekkoraft.journal.plugin;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tracks gaps in an entity's sequence numbers. After an event is rejected, a classic persistent
 * actor continues with the next number, which leaves a gap. The gap has to be remembered, because
 * each write must tell the journal the number of the last stored event. Thread-safe.
 */
final class SkippedNumbers {
  /** The placeholder writer of a recovering entity, whose {@code writerUuid} is not known yet. */
  static final String NEXT_WRITER = "";

  /**
   * The maximum number of remembered gaps. If a gap is evicted, the entity's next write fails, and
   * it has to recover again.
   */
  private static final int MAX_GAPS = 10_000;

  /** The numbers after {@code stored}, up to and including {@code last}. */
  private record Gap(long stored, long last) {}

  /**
   * One instance of an entity. Each instance has its own gap, because a second instance of the same
   * entity may store events with the numbers that the first one skipped.
   */
  private record Writer(String id, String uuid) {}

  private final Map<Writer, Gap> gaps = new LinkedHashMap<>();

  /**
   * Returns the sequence number of the last stored event, for a write that begins at {@code first}.
   * Forgets the writer's gap.
   */
  synchronized long take(String id, String writer, long first) {
    Gap gap = gaps.remove(new Writer(id, writer));
    if (gap == null) {
      gap = gaps.remove(new Writer(id, NEXT_WRITER));
    }
    return gap != null && gap.last() == first - 1 ? gap.stored() : first - 1;
  }

  /**
   * Records that the writer skips the numbers after {@code stored}, up to and including {@code
   * last}.
   */
  synchronized void skip(String id, String writer, long stored, long last) {
    if (last <= stored) {
      gaps.remove(new Writer(id, writer));
      return;
    }
    gaps.put(new Writer(id, writer), new Gap(stored, last));
    if (gaps.size() > MAX_GAPS) {
      gaps.remove(gaps.keySet().iterator().next());
    }
  }
}
