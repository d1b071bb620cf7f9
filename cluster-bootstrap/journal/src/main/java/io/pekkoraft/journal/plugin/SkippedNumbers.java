package io.pekkoraft.journal.plugin;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the sequence numbers that a writer has used and the journal has not stored. Each write
 * has to name the stored number that it follows, and a classic persistent actor goes on after a
 * rejected event without using its number again. Thread-safe.
 */
final class SkippedNumbers {
  /** Stands for an entity that is recovering, because its {@code writerUuid} is not known yet. */
  static final String NEXT_WRITER = "";

  /** If a gap is forgotten, the next write fails, and the entity recovers. */
  private static final int MOST_GAPS = 10_000;

  /** The numbers after {@code stored}, up to and including {@code last}. */
  private record Gap(long stored, long last) {}

  /** Each instance of an entity has its own gap, because another may store those numbers. */
  private record Writer(String id, String uuid) {}

  private final Map<Writer, Gap> gaps = new LinkedHashMap<>();

  /** Returns the stored number that a write follows if it begins at {@code first}. */
  synchronized long take(String id, String writer, long first) {
    Gap gap = gaps.remove(new Writer(id, writer));
    if (gap == null) {
      gap = gaps.remove(new Writer(id, NEXT_WRITER));
    }
    return gap != null && gap.last() == first - 1 ? gap.stored() : first - 1;
  }

  /** The writer will go on after {@code last}, and the highest stored number is {@code stored}. */
  synchronized void skip(String id, String writer, long stored, long last) {
    if (last <= stored) {
      gaps.remove(new Writer(id, writer));
      return;
    }
    gaps.put(new Writer(id, writer), new Gap(stored, last));
    if (gaps.size() > MOST_GAPS) {
      gaps.remove(gaps.keySet().iterator().next());
    }
  }
}
