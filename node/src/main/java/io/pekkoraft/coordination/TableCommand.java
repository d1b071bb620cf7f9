package io.pekkoraft.coordination;

import io.pekkoraft.layout.MalformedBytesException;
import org.apache.pekko.annotation.InternalApi;

/**
 * A command of the {@link CoordinationTable}. Each names the token that it expects the name to
 * have, and does nothing if the name has another one.
 */
@InternalApi
public sealed interface TableCommand {
  String name();

  /** The token that the name must have; 0: nobody may hold it. */
  long expectedToken();

  /**
   * Gives the name to a session, under a token that is greater than all before it.
   *
   * @param owner who wants it, as users know it; may be empty
   * @param timeToLiveNanos how long the silence of the session leaves it in its possession; 0: as
   *     long as the leader that answered it can prove its leadership
   * @param proposedMicros the proposer's time of day, in microseconds since 1970; 0: unknown. It
   *     tells a table that has lost its past which tokens may have been given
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
     * @throws IllegalArgumentException if the name or one of the times cannot be
     */
    public Assign {
      CoordinationLimits.checkName(name);
      if (timeToLiveNanos != 0) {
        CoordinationLimits.checkTimeToLive(timeToLiveNanos);
      }
      if (!isTimeOfDay(proposedMicros)) {
        throw new IllegalArgumentException("no time of day: " + proposedMicros + " us");
      }
    }

    /** As it is decided: when it is proposed is not known yet. */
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

  /** Nobody holds the name any more. */
  record Remove(String name, long expectedToken) implements TableCommand {
    /**
     * @throws IllegalArgumentException if the name cannot be
     */
    public Remove {
      CoordinationLimits.checkName(name);
    }
  }

  /**
   * The same command, to be proposed now.
   *
   * @param micros the time of day, in microseconds since 1970; one that cannot be counts as unknown
   */
  default TableCommand proposedAt(long micros) {
    return this;
  }

  /**
   * @throws MalformedBytesException if a field is longer than its cap
   */
  default byte[] toBytes() {
    return TableLayout.command(this);
  }
}
