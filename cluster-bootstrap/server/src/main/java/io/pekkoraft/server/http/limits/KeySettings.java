package io.pekkoraft.server.http.limits;

import io.pekkoraft.message.KeyRoom;
import java.time.Duration;

/**
 * The settings for idempotency keys.
 *
 * <p>A request cannot choose how long its key is kept, because all clients share one table of keys,
 * whose size is limited.
 *
 * @param tableBytes the size limit for all keys and their stored answers
 * @param keptFor how long the answer to a write is remembered
 */
public record KeySettings(long tableBytes, Duration keptFor) {
  public static final String KEPT_FOR = "pekko-raft.node.http.keep-idempotency-keys";
  public static final Duration DEFAULT_KEPT_FOR = Duration.ofMinutes(10);

  /** Describes the consequence of a full table, and the remedy. */
  String advice() {
    return ("writes with a new Idempotency-Key are refused until older keys expire, %s after their"
            + " first use. Writes without that header still succeed, and the last eighth of the"
            + " table is kept for deletions and lock releases. On all nodes, shorten %s, or"
            + " raise %s, whose default grows with the heap (-Xmx)")
        .formatted(inWords(keptFor), KEPT_FOR, KeyRoom.SETTING);
  }

  /**
   * Formats a duration in the configuration's syntax, using the largest unit that gives a whole
   * number.
   */
  public static String inWords(Duration time) {
    long seconds = time.toSeconds();
    if (time.toNanosPart() != 0 || seconds == 0) {
      return counted(time.toMillis(), "millisecond");
    } else if (seconds % 60 != 0) {
      return counted(seconds, "second");
    } else if (time.toMinutesPart() != 0) {
      return counted(time.toMinutes(), "minute");
    }
    return time.toHoursPart() != 0
        ? counted(time.toHours(), "hour")
        : counted(time.toDays(), "day");
  }

  private static String counted(long number, String unit) {
    return number + " " + unit + (number == 1 ? "" : "s");
  }
}
