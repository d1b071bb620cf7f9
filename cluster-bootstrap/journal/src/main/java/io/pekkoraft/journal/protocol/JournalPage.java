package io.pekkoraft.journal.protocol;

import java.util.List;
import java.util.function.Function;

/**
 * The answer to a query. A page may be empty although it is not at the end, because the work for
 * one page is bounded.
 *
 * @param next the start of the next page. For a query by stamps, pass it as {@code after}. For the
 *     events of one id, pass it as {@code from}
 * @param atEnd whether the journal had nothing more in the range that was asked for
 * @param last for a query by stamps, a stamp that no stored item exceeds and that every later item
 *     will exceed. For the events of one id, its highest sequence number
 * @param index the log index at which the page was read
 * @param epoch the epoch to which the index belongs
 */
public record JournalPage<T>(
    List<T> items, long next, boolean atEnd, long last, long index, long epoch) {

  /**
   * Returns the bytes of an answer.
   *
   * @param items the bytes of {@code count} items
   */
  public static byte[] encode(int count, byte[] items, long next, boolean atEnd, long last) {
    return new FieldOutput(items.length + 23)
        .putByte(JournalLimits.VERSION)
        .putVarint(count)
        .putRaw(items)
        .putLong(next)
        .putFlag(atEnd)
        .putLong(last)
        .toBytes();
  }

  public static <T> JournalPage<T> decode(
      byte[] answer, Function<FieldInput, T> item, long index, long epoch) {
    FieldInput in = new FieldInput(answer).expectVersion();
    JournalPage<T> page =
        new JournalPage<>(in.getList(item), in.getLong(), in.getFlag(), in.getLong(), index, epoch);
    in.expectEnd();
    return page;
  }
}
