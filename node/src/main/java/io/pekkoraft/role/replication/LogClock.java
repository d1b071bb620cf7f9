package io.pekkoraft.role.replication;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.SessionTable;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.message.NodeCommand;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time that the log says it is. A leader alone says so, in the entries that need it: it goes on
 * from the newest time in the log before its own first entry, by its own monotonic clock since it
 * applied that entry. So log time never goes back, and stands still without a leader. What ends by
 * it ends at the same entry on all members, never earlier than its time to live.
 */
public final class LogClock {
  private final LongSupplier monotonicNanos;
  private final long firstIndex;
  private boolean known;
  private long knownSinceNanos;
  private long atElectionNanos;
  private long dueNanos = SessionTable.NEVER;
  private @Nullable InternalRequest tick;

  /**
   * @param firstIndex of this leadership's first entry
   */
  public LogClock(LongSupplier monotonicNanos, long firstIndex) {
    this.monotonicNanos = monotonicNanos;
    this.knownSinceNanos = monotonicNanos.getAsLong();
    this.firstIndex = firstIndex;
  }

  /** All entries of earlier leaders are applied before this leadership's first one is. */
  public void applied(NodeCommand.Applied applied) {
    if (!known && applied.index() >= firstIndex) {
      known = true;
      knownSinceNanos = monotonicNanos.getAsLong();
      atElectionNanos = applied.logTimeNanos();
    }
    dueNanos = applied.dueNanos();
  }

  /** False until this leadership's first entry is applied, and all before it. */
  public boolean isKnown() {
    return known;
  }

  private long nowNanos() {
    return atElectionNanos + (monotonicNanos.getAsLong() - knownSinceNanos);
  }

  /**
   * Refuses what cannot be appended before log time is known: a client with a session tries again.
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

  /** How long {@link #payload} will be. */
  static int payloadBytes(ClientRequest request) {
    return request.command().length
        + (request.kind() == LogEntry.Kind.SESSION ? SessionEntry.LOG_TIME_BYTES : 0);
  }

  /**
   * The payload that is appended for a request. Log time stands still until it is known. A command
   * of no session therefore need not wait: it carries no time, and is applied at the newest time in
   * the log, which is the time from which this leader will go on.
   */
  public byte[] payload(ClientRequest request) {
    return request.kind() == LogEntry.Kind.SESSION
        ? SessionEntry.toPayload(request.command(), known ? nowNanos() : SessionEntry.UNKNOWN)
        : request.command();
  }

  /** How long it is until something ends by log time; 0 or less if that is now, or not known. */
  public long nanosUntilDue() {
    return known ? dueNanos - nowNanos() : 0;
  }

  /**
   * Something ends by log time, and nothing in the log says yet that it is so late.
   *
   * @return an entry to append that does; null if there is none to
   */
  public @Nullable ClientRequest tick() {
    if (!known || nowNanos() < dueNanos || (tick != null && !tick.isDone())) {
      return null;
    }
    tick = new InternalRequest(new SessionRequest.Tick());
    return tick;
  }
}
