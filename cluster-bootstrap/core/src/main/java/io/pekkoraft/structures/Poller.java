package io.pekkoraft.structures;

import java.util.HexFormat;

/**
 * The sender of a poll for changes. An index does not identify a state, because a member applies
 * entries again with other results after a skip. So each member gives its state a random
 * <em>stamp</em>, and takes a new one when the state is replaced.
 *
 * @param knownStamp the stamp of the state from which the client has its index, or 0
 * @param spareStamp the stamp for a state that has none. A state machine draws no random numbers
 */
record Poller(long client, long knownStamp, long spareStamp) {
  private static final int DIGITS = 2 * Long.BYTES;

  static Poller parse(String text) {
    return new Poller(number(text, 0), number(text, 1), number(text, 2));
  }

  private static long number(String text, int position) {
    return HexFormat.fromHexDigitsToLong(text, position * DIGITS, (position + 1) * DIGITS);
  }

  String text() {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(client) + hex.toHexDigits(knownStamp) + hex.toHexDigits(spareStamp);
  }
}
