package io.pekkoraft.product;

import java.nio.ByteBuffer;

/**
 * A command of the {@link Ledger}.
 *
 * @param id unique in the run
 * @param sentNanos the virtual time at which it was first proposed
 * @param padding the number of filler bytes in the encoded command
 */
record LedgerCommand(long id, Kind kind, long sentNanos, int padding) {
  enum Kind {
    PLAIN,
    TIMER,
    ENDLESS_TIMER,
    EFFECT,
    /** Makes the state machine throw. */
    POISON,
    /** A command that only the codec of a later release can decode. */
    UNREADABLE,
    /** Starts more timers than their table has room for, and cancels them. */
    TOO_MANY_TIMERS
  }

  @SuppressWarnings("EnumOrdinal") // never stored beyond a run
  byte[] toBytes() {
    return ByteBuffer.allocate(2 * Long.BYTES + 1 + padding)
        .putLong(id)
        .put((byte) kind.ordinal())
        .putLong(sentNanos)
        .array();
  }

  @SuppressWarnings("EnumOrdinal") // never stored beyond a run
  static LedgerCommand of(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new LedgerCommand(in.getLong(), Kind.values()[in.get()], in.getLong(), in.remaining());
  }
}
