package io.pekkoraft.message;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import org.apache.pekko.annotation.InternalApi;

/** A query for the state machine. It is never appended to the log, and never forwarded. */
@InternalApi
public interface ReadRequest extends ClientRequest {

  /** Returns how recent the state has to be. */
  @Override
  ReadConsistency consistency();

  @Override
  default ReadRequest asRead() {
    return this;
  }

  /** Returns whether the read has no query, and only waits until the state is recent enough. */
  boolean isBarrier();

  /**
   * Lets the state machine keep this read unanswered for a while.
   *
   * @param hurry runs on any thread when the read may wait no longer, and again when it has ended
   * @return false if the read has to be answered now
   */
  default boolean hold(Runnable hurry) {
    return false;
  }

  /** Completes the request, unless it is already complete. Thread-safe and non-blocking. */
  void complete(ReadOutcome outcome);
}
