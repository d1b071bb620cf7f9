package io.pekkoraft.message;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.InternalApi;

/**
 * What an application's tracing is told of one request, just when it happens. Called from any
 * thread; must neither block nor throw.
 */
@InternalApi
public interface RequestTrace {
  /** Of a request that nobody traces. */
  RequestTrace NONE = new RequestTrace() {};

  /** No {@link #context} has more UTF-8 bytes. */
  int MAX_CONTEXT_BYTES = 1 << 10;

  /** By this another process goes on with the trace; opaque here; empty if there is none. */
  default String context() {
    return "";
  }

  /** It leaves for another member. */
  default void forwarded(NodeId leader) {}

  /** This member leads, and the request is this entry of its log. */
  default void appended(long term, long index) {}

  /** The leader has the entry on disk. */
  default void durable() {}

  /** A majority has it on disk; the state machine is next. */
  default void committed() {}

  /** Called once, just before the caller is answered. */
  default void ended(Outcome outcome) {}
}
