package io.pekkoraft.journal.protocol;

/** Format limits. They affect the results of commands, so they are not configurable. */
public final class JournalLimits {
  /** The first byte of every command, query, result and answer. */
  public static final int VERSION = 1;

  /** The longest persistence id or tag, in characters. */
  public static final int NAME_LENGTH = 1024;

  /** The maximum number of operations in one command. */
  public static final int OPERATIONS = 4096;

  /** The largest sum of {@link JournalOperation#keyBytes} in one command. */
  public static final long KEY_BYTES = 32L << 20;

  /** The maximum number of parts in one snapshot. */
  public static final int SNAPSHOT_PARTS = 1 << 16;

  /**
   * How far the time in a command may be ahead of the voters' clocks, which the voters report
   * through the log.
   */
  public static final long LEAD_MICROS = 60_000_000;

  /** The entity type of the durable states that hold the offsets of projections. */
  public static final String PROJECTION_TYPE = "pekko-raft-projection";

  private JournalLimits() {}

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  static void checkId(String persistenceId) {
    require(!persistenceId.isEmpty(), "a persistence id must not be empty");
    checkName("a persistence id", persistenceId);
  }

  /**
   * Rejects a name that is too long or contains an unpaired surrogate. UTF-8 cannot encode such a
   * surrogate, so two different names could get the same key in the store.
   */
  static void checkName(String kind, String name) {
    if (name.length() > NAME_LENGTH) {
      throw new IllegalArgumentException(
          kind + " has " + name.length() + " characters, and the limit is " + NAME_LENGTH);
    }
    int i = 0;
    while (i < name.length()) {
      int point = name.codePointAt(i);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        throw new IllegalArgumentException(kind + " contains half of a surrogate pair: " + name);
      }
      i += Character.charCount(point);
    }
  }
}
