package io.pekkoraft.message;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import org.apache.pekko.annotation.InternalApi;

/** A query for the state machine. It is never appended to the log, and never forwarded. */
@InternalApi
public non-sealed interface ReadRequest extends RaftRequest {

  /** How recent the state has to be. */
  @Override
  ReadConsistency consistency();

  @Override
  default ReadRequest asRead() {
    return this;
  }

  /** Whether it only waits until the state is recent enough, and has no query. */
  boolean isBarrier();

  /** Answers it, unless it is answered already. May be called from any thread; never blocks. */
  void complete(ReadOutcome outcome);
}
