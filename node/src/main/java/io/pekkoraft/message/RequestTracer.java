package io.pekkoraft.message;

import java.util.function.Function;
import org.apache.pekko.annotation.InternalApi;

/**
 * Connects the members and clients of one group to the application's tracing. The methods may be
 * called from any thread, and must neither block nor throw.
 */
@InternalApi
public interface RequestTracer {
  /** Nothing is traced. */
  RequestTracer NONE = new RequestTracer() {};

  /** The operation that a trace covers. */
  enum Part {
    /** A command, from its submission until it is applied and answered. */
    PROPOSE,
    /** A read, from its submission until the state machine answers it. */
    READ,
    /** The leader's work to append and apply a forwarded command. */
    COMMIT,
    /** The leader's work to confirm its leadership for a read at another member. */
    CONFIRM
  }

  /** Returns whether a request of the calling thread may get a trace. */
  default boolean isTraced() {
    return false;
  }

  /** Starts a trace for a request made by the calling thread. */
  default RequestTrace asked(Part part) {
    return RequestTrace.NONE;
  }

  /**
   * Starts a trace for a request received from another process.
   *
   * @param context the sender's {@link RequestTrace#context}
   */
  default RequestTrace heard(Part part, String context) {
    return RequestTrace.NONE;
  }

  /** Wraps a function so that it runs in the caller's trace context, whichever thread runs it. */
  default <T, R> Function<T, R> carried(Function<T, R> next) {
    return next;
  }
}
