package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.message.RequestTracer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The destination of a {@link GroupClient}'s attempts: a {@link RequestQueue} in production, a
 * simulated member in the simulator. The stage of an attempt completes within its timeout.
 */
public interface RequestChannel {

  /**
   * Makes one attempt to send a command without a session.
   *
   * @param inEpoch tests whether the request may be served in a given epoch; see {@link
   *     io.pekkoraft.message.ClientRequest#admitsEpoch}
   */
  CompletionStage<Outcome> submit(byte[] command, Duration timeout, LongPredicate inEpoch);

  /** Makes one attempt to read. */
  CompletionStage<ReadOutcome> submitRead(
      byte[] query, ReadConsistency consistency, Duration timeout, LongPredicate inEpoch);

  /** Makes one attempt to send an idempotent request. */
  CompletionStage<Outcome> submitOnce(
      SessionRequest request, Duration timeout, LongPredicate inEpoch);

  /** How long a client should wait after a refusal. */
  Duration retryAfter();

  /** The limit on unanswered requests. */
  int capacity();

  /** Returns the answer to all further requests, or null while the channel takes requests. */
  @Nullable Outcome refusal();

  /** Whether all further requests are refused. */
  default boolean isClosed() {
    return refusal() != null;
  }

  /**
   * Counts the requests that wait for their next attempt. Only a remote channel needs the count,
   * because its actor must not stop before they have ended.
   */
  default void countPaused(int change) {}

  /** Whether requests go to other processes, so that another member may serve the next attempt. */
  boolean isRemote();

  /** The epoch of the members that serve the requests; 0 while it is unknown. */
  long epoch();

  /** Returns the application's request tracer. */
  RequestTracer tracer();
}
