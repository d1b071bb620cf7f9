package io.pekkoraft.message;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.LogEntry;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A client's request that is waiting for its outcome. It is completed once, by whichever comes
 * first: its result, a refusal or its deadline.
 *
 * <p>A request is a command, unless it is a {@link ReadRequest} or a {@link MembershipRequest}.
 * Those have result types of their own. Any request can be refused with an {@link Outcome}, so code
 * that only holds or refuses requests need not tell them apart.
 */
@InternalApi
public interface ClientRequest {

  /** Returns the bytes of the command or the query. The array is shared, not copied. */
  byte[] command();

  /**
   * Returns the kind of log entry that the request needs. It is {@code SKIP} if the request asks
   * the group to skip a poisoned command, and {@code CONFIGURATION} if it asks for a membership
   * change.
   */
  default LogEntry.Kind kind() {
    return LogEntry.Kind.COMMAND;
  }

  /** Returns the consistency of a {@link ReadRequest}, or null for any other request. */
  default @Nullable ReadConsistency consistency() {
    return null;
  }

  /**
   * Marks the request as possibly taking effect. The member calls this method just before it
   * appends or forwards the command. If the deadline passes after that, the outcome is unknown.
   *
   * @return false if the request is already complete, in which case it must not be appended or
   *     forwarded
   */
  boolean mayTakeEffect();

  /**
   * Returns the only term in which the command may be appended, or 0 for any term. A command that
   * is bound to a term is never forwarded.
   */
  default long onlyInTerm() {
    return 0;
  }

  /**
   * Returns whether a member of the given epoch may serve the request. The method is called just
   * before the request is sent to another process. If the request has no epoch yet, the call binds
   * it to the given one.
   */
  default boolean admitsEpoch(long epoch) {
    return true;
  }

  /** Returns how much longer the caller will wait, in nanoseconds. */
  default long leftNanos() {
    return Long.MAX_VALUE;
  }

  /**
   * Returns how long the request has waited so far, in nanoseconds, or 0 if that is not known here.
   */
  default long waitedNanos() {
    return 0;
  }

  /** Returns the trace that records the progress of the request. */
  default RequestTrace trace() {
    return RequestTrace.NONE;
  }

  /**
   * Returns this request as a read, or null if it is not one. This method replaces {@code
   * instanceof} on a hot path, because on JDK 17 it is slow to test one object against several
   * interfaces (JDK-8180450).
   */
  default @Nullable ReadRequest asRead() {
    return null;
  }

  /** Returns this request as a membership change, or null if it is not one. */
  default @Nullable MembershipRequest asMembershipChange() {
    return null;
  }

  /** Returns true once the request is complete, which means that its caller no longer waits. */
  boolean isDone();

  /**
   * Completes the request, unless it is already complete. Any thread may call this method, and it
   * never blocks.
   */
  void complete(Outcome outcome);
}
