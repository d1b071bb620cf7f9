package io.pekkoraft.message;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.InternalApi;

/**
 * Receives the tracing events of one request as they happen. The methods may be called from any
 * thread, and must neither block nor throw.
 */
@InternalApi
public interface RequestTrace {
  /** The no-op trace of a request that is not traced. */
  RequestTrace NONE = new RequestTrace() {};

  /** The maximum size of a {@link #context} in UTF-8. */
  int MAX_CONTEXT_BYTES = 1 << 10;

  /** Returns the opaque context with which another process continues the trace; may be empty. */
  default String context() {
    return "";
  }

  /** Called when the request is forwarded to the leader. */
  default void forwarded(NodeId leader) {}

  /** Called on the leader when it appends the request to its log. */
  default void appended(long term, long index) {}

  /** Called when the leader has the entry on disk. */
  default void durable() {}

  /** Called when the entry is committed, before it is applied. */
  default void committed() {}

  /** Called once, just before the caller is answered. */
  default void ended(Outcome outcome) {}
}
