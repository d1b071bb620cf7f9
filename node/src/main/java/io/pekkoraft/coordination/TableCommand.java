package io.pekkoraft.coordination;

import io.pekkoraft.layout.MalformedBytesException;
import org.apache.pekko.annotation.InternalApi;

/**
 * A command of the {@link CoordinationTable}. It concerns one name, which identifies a singleton or
 * a lease. Each command is a compare-and-set: it takes effect only if the table's entry for the
 * name currently has the expected fencing token.
 */
@InternalApi
public sealed interface TableCommand {
  String name();

  /** Returns the token that the name must have, or 0 if the name must be free. */
  long expectedToken();

  /**
   * Assigns the name to a session, with a token greater than all earlier tokens.
   *
   * @param owner the owner name that the application gave; may be empty
   * @param timeToLiveNanos how long the session keeps the name without a ping, or 0 for a lease
   *     that ends with the leader's own lease
   * @param proposedMicros the proposer's time in microseconds since 1970, or 0 if unknown. The new
   *     token is at least this number, so that tokens keep growing even if the group loses its data
   */
  record Assign(
      String name,
      long expectedToken,
      SessionId holder,
      String owner,
      long timeToLiveNanos,
      long proposedMicros)
      implements TableCommand {
    /**
     * @throws IllegalArgumentException if the name or one of the times is invalid
     */
    public Assign {
      CoordinationLimits.checkName(name);
      if (timeToLiveNanos != 0) {
        CoordinationLimits.checkTimeToLive(timeToLiveNanos);
      }
      if (!isTimeOfDay(proposedMicros)) {
        throw new IllegalArgumentException("timestamp out of range: " + proposedMicros + " us");
      }
    }

    /** Creates a command without a timestamp, which {@link #proposedAt} adds later. */
    public Assign(
        String name, long expectedToken, SessionId holder, String owner, long timeToLiveNanos) {
      this(name, expectedToken, holder, owner, timeToLiveNanos, 0);
    }

    private static boolean isTimeOfDay(long micros) {
      return micros >= 0 && micros <= CoordinationLimits.MAX_TIME_OF_DAY_MICROS;
    }

    @Override
    public Assign proposedAt(long micros) {
      long known = isTimeOfDay(micros) ? micros : 0;
      return new Assign(name, expectedToken, holder, owner, timeToLiveNanos, known);
    }
  }

  /** Frees the name. */
  record Remove(String name, long expectedToken) implements TableCommand {
    /**
     * @throws IllegalArgumentException if the name is invalid
     */
    public Remove {
      CoordinationLimits.checkName(name);
    }
  }

  /**
   * Returns this command with the time of its proposal.
   *
   * @param micros the time in microseconds since 1970; a value out of range counts as unknown
   */
  default TableCommand proposedAt(long micros) {
    return this;
  }

  /**
   * @throws MalformedBytesException if a field is longer than its limit
   */
  default byte[] toBytes() {
    return TableLayout.command(this);
  }
}
