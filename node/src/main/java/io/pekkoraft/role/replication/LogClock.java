package io.pekkoraft.role.replication;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SharedCommands;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.SessionTable;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.message.NodeCommand;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's source of <em>log time</em>, which is the timestamp that the leader writes into
 * entries. Once the leader has applied the first entry of its term, log time starts at the latest
 * timestamp in the log and advances with the leader's monotonic clock. So log time never goes back,
 * and it stands still while there is no leader. Sessions and timers therefore expire at the same
 * entry on all members, and never early.
 */
public final class LogClock {
  private final LongSupplier monotonicNanos;
  private final BooleanSupplier mayShare;
  private final long firstIndex;
  private boolean known;
  private long knownSinceNanos;
  private long atElectionNanos;
  private long dueNanos = SessionTable.NEVER;
  private @Nullable InternalRequest tick;

  /**
   * @param firstIndex the index of the first entry in this leader's term
   * @param mayShare whether all members can apply {@link SharedCommands}
   */
  public LogClock(LongSupplier monotonicNanos, long firstIndex, BooleanSupplier mayShare) {
    this.mayShare = mayShare;
    this.monotonicNanos = monotonicNanos;
    this.knownSinceNanos = monotonicNanos.getAsLong();
    this.firstIndex = firstIndex;
  }

  /**
   * Starts the clock when this term's first entry is applied, because the timestamps of all earlier
   * entries are known by then.
   */
  public void applied(NodeCommand.Applied applied) {
    if (!known && applied.index() >= firstIndex) {
      known = true;
      knownSinceNanos = monotonicNanos.getAsLong();
      atElectionNanos = applied.logTimeNanos();
    }
    dueNanos = applied.dueNanos();
  }

  /** Returns whether this term's first entry has been applied, so that log time is known. */
  public boolean isKnown() {
    return known;
  }

  private long nowNanos() {
    return at(monotonicNanos.getAsLong());
  }

  /** Converts a reading of this leader's monotonic clock into log time, which must be known. */
  public long at(long readingNanos) {
    return atElectionNanos + (readingNanos - knownSinceNanos);
  }

  /**
   * Returns whether the request may be appended. A request that needs log time is refused while log
   * time is still unknown, and the client's session then retries it.
   */
  public boolean admits(ClientRequest request) {
    if (known
        || request.kind() != LogEntry.Kind.SESSION
        || SessionRequest.isTimed(request.command())) {
      return true;
    }
    request.complete(
        new Outcome.NoLeader("the new leader is still applying earlier entries: try again"));
    return false;
  }

  /** Returns the length that {@link #payload} will have. */
  static int payloadBytes(ClientRequest request) {
    return request.command().length
        + (request.kind() == LogEntry.Kind.SESSION ? SessionEntry.LOG_TIME_BYTES : 0);
  }

  /**
   * Returns the payload to append for a request. A command without a session need not wait until
   * log time is known. If it is appended earlier, it carries no timestamp and is applied with the
   * latest timestamp in the log. This leader's log time will start at that same timestamp.
   */
  public byte[] payload(ClientRequest request) {
    return request.kind() == LogEntry.Kind.SESSION
        ? SessionEntry.toPayload(
            request.command(),
            known ? nowNanos() : SessionEntry.UNKNOWN,
            SharedCommands.areIn(request.command()) && mayShare.getAsBoolean())
        : request.command();
  }

  /**
   * Returns the time until the next session or timer expires. It is 0 or less if an expiry is due,
   * or if log time is unknown.
   */
  public long nanosUntilDue() {
    return known ? dueNanos - nowNanos() : 0;
  }

  /** Returns a request that advances log time if an expiry is due, and null otherwise. */
  public @Nullable ClientRequest tick() {
    if (!known || nowNanos() < dueNanos || (tick != null && !tick.isDone())) {
      return null;
    }
    tick = new InternalRequest(new SessionRequest.Tick());
    return tick;
  }
}
