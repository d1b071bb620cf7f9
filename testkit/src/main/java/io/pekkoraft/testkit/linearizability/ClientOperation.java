package io.pekkoraft.testkit.linearizability;

import io.pekkoraft.annotation.StableApi;
import org.jspecify.annotations.Nullable;

/**
 * One request of a client, with its outcome. The times are <em>ticks</em>, which are values of a
 * counter in the {@link History}. They give only the order of events.
 *
 * @param client the name of the client, which is used only in reports
 * @param input the request
 * @param outcome what the client knows about the effect
 * @param output the response, which is null unless the outcome is {@link Outcome#RETURNED}
 * @param invoked a tick from before the request left the client
 * @param returned a tick from after the response arrived, or {@link #NEVER} if the operation may
 *     take effect at any later time
 */
@StableApi
public record ClientOperation<I, O>(
    String client, I input, Outcome outcome, @Nullable O output, long invoked, long returned) {

  /** A time that is later than any tick. */
  public static final long NEVER = Long.MAX_VALUE;

  /** What a client knows about the effect of an operation. */
  public enum Outcome {
    /** The operation took effect once, between its call and its return, and its output is known. */
    RETURNED,
    /** The operation did not take effect and never will. */
    FAILED,
    /** The operation takes effect at most once, at any time after its call. */
    UNKNOWN
  }

  /** Rejects components that contradict each other. */
  public ClientOperation {
    if ((outcome == Outcome.RETURNED) != (output != null)) {
      throw new IllegalArgumentException(
          outcome
              + " with "
              + output
              + ": an output is required for RETURNED, and forbidden otherwise");
    }
    if (returned <= invoked) {
      throw new IllegalArgumentException("returned at " + returned + ", invoked at " + invoked);
    }
    if ((outcome == Outcome.UNKNOWN) != (returned == NEVER)) {
      throw new IllegalArgumentException(outcome + " at " + returned);
    }
  }

  /** Returns a copy with an unknown outcome. */
  ClientOperation<I, O> withoutOutcome() {
    return new ClientOperation<>(client, input, Outcome.UNKNOWN, null, invoked, NEVER);
  }

  /** Returns a line such as {@code [12, 15] client 3: Put[key=x, value=1] -> ok}. */
  @Override
  public String toString() {
    return "["
        + invoked
        + ", "
        + (returned == NEVER ? "..." : Long.toString(returned))
        + "] "
        + client
        + ": "
        + input
        + " -> "
        + (outcome == Outcome.RETURNED ? output : outcome);
  }
}
