package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.message.RequestTracer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;

/**
 * The destination of a {@link RetryingClient}'s attempts: a {@link RequestQueue} in production, a
 * simulated member in the simulator.
 */
public interface RequestChannel {

  /**
   * Makes one attempt to send an idempotent request.
   *
   * @param inEpoch tests whether the request may be served in a given epoch; see {@link
   *     io.pekkoraft.message.ClientRequest#admitsEpoch}
   * @return a stage that completes within the timeout
   */
  CompletionStage<Outcome> submitOnce(
      SessionRequest request, Duration timeout, LongPredicate inEpoch);

  /** How long a client should wait after a refusal. */
  Duration retryAfter();

  /** Whether all further requests are refused. */
  boolean isClosed();

  /** Whether requests go to other processes, so that another member may serve the next attempt. */
  boolean isRemote();

  /** The epoch of the members that serve the requests; 0 while it is unknown. */
  long epoch();

  /** Returns the application's request tracer. */
  RequestTracer tracer();
}
