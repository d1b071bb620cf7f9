package io.pekkoraft.journal.protocol;

import java.util.List;
import java.util.function.Function;

/**
 * The answer to a query. A page may be empty even if more items follow, because a member does only
 * a limited amount of work for one page.
 *
 * @param next the position at which the next page starts. To continue a query by {@linkplain Stamps
 *     stamps}, pass it as the next query's {@code after}. To continue reading the events of one id,
 *     pass it as the next query's {@code from}
 * @param atEnd whether the journal had nothing more in the range that was asked for
 * @param last for a query by stamps, an upper bound on the stamps stored so far. Every item stored
 *     later will have a greater stamp. For the events of one id, the id's highest sequence number
 * @param index the log index at which the page was read
 * @param epoch the epoch to which the index belongs
 */
public record JournalPage<T>(
    List<T> items, long next, boolean atEnd, long last, long index, long epoch) {

  /**
   * Returns the bytes of an answer.
   *
   * @param items the encoded items, whose number is {@code count}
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
