package io.pekkoraft.message;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.LogEntry;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A request that waits for its answer. It is answered once, by the first of three events: its
 * result, a refusal, or its deadline.
 */
@DoNotInherit
public interface ClientRequest {

  /** The command, or the query; opaque to the protocol; shared, not copied. */
  byte[] command();

  /**
   * What its entry is for; {@code SKIP} if the command names one to be skipped, {@code
   * CONFIGURATION} if it says which members are wanted.
   */
  default LogEntry.Kind kind() {
    return LogEntry.Kind.COMMAND;
  }

  /**
   * What a read has to see: it is never appended, and answered as {@code Committed}, with the last
   * entry that the answer includes. Null for a command.
   */
  default @Nullable ReadConsistency consistency() {
    return null;
  }

  /**
   * Asked just before the command is appended or forwarded: from then on it may take effect, and
   * when the deadline comes first, its outcome is unknown.
   *
   * @return false if it has been answered already; then it must not be appended or forwarded
   */
  boolean mayTakeEffect();

  /** The only term in which it may be appended, and never forwarded; 0 for any. */
  default long onlyInTerm() {
    return 0;
  }

  /**
   * Whether a member of this epoch may serve it. Asked just before it is sent to another process,
   * which binds a request that waits for its first epoch.
   */
  default boolean admitsEpoch(long epoch) {
    return true;
  }

  /** How long the caller still waits, in nanoseconds. */
  default long leftNanos() {
    return Long.MAX_VALUE;
  }

  /** How long it has waited by now, in nanoseconds; 0 if that is not known here. */
  default long waitedNanos() {
    return 0;
  }

  /** Told what becomes of it. */
  default RequestTrace trace() {
    return RequestTrace.NONE;
  }

  /**
   * Returns this request as a read, or null if it is none. Every request is asked this, and on JDK
   * 17 a call is cheaper than {@code instanceof} with several interfaces (JDK-8180450).
   */
  @InternalApi
  default @Nullable ReadRequest asRead() {
    ReadConsistency consistency = consistency();
    return consistency == null ? null : new AdaptedRequest.OfRead(this, consistency);
  }

  /** Returns this request as a membership change, or null if it is none. */
  @InternalApi
  default @Nullable MembershipRequest asMembershipChange() {
    return kind() == LogEntry.Kind.CONFIGURATION ? new AdaptedRequest.OfMembership(this) : null;
  }

  /** True once it has been answered: nobody waits for it any more. */
  boolean isDone();

  /** Answers it, unless it is answered already. May be called from any thread; never blocks. */
  void complete(Outcome outcome);
}
