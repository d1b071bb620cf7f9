package io.pekkoraft.testkit.linearizability;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.linearizability.ClientOperation.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Records the requests of clients and their responses, from any number of threads in one process.
 * Only the order of events counts, not the time between them. The history therefore numbers the
 * events with a counter: an operation gets one number (a tick) before its request leaves, and
 * another after its response has arrived. {@link LinearizabilityChecker} has an example.
 *
 * @param <I> the type of the requests
 * @param <O> the type of the responses
 */
@StableApi
public final class History<I, O> {
  private final AtomicLong ticks = new AtomicLong();
  private final ConcurrentLinkedQueue<Call<I, O>> calls = new ConcurrentLinkedQueue<>();

  /** Records the start of an operation. Call this method before the request leaves the client. */
  public Call<I, O> invoke(String client, I input) {
    Call<I, O> call = new Call<>(client, input, ticks);
    calls.add(call);
    return call;
  }

  /**
   * Returns all operations so far, in no particular order. Those that have not ended have an
   * unknown outcome.
   */
  public List<ClientOperation<I, O>> operations() {
    List<ClientOperation<I, O>> operations = new ArrayList<>();
    for (Call<I, O> call : calls) {
      operations.add(call.operation());
    }
    return operations;
  }

  /** An operation in progress, which can be ended once. It is thread-safe. */
  public static final class Call<I, O> {
    private final AtomicLong ticks;
    private volatile ClientOperation<I, O> operation;

    private Call(String client, I input, AtomicLong ticks) {
      this.ticks = ticks;
      this.operation =
          new ClientOperation<>(
              client, input, Outcome.UNKNOWN, null, ticks.incrementAndGet(), ClientOperation.NEVER);
    }

    /** Records the response. */
    public void returned(O output) {
      end(Outcome.RETURNED, output);
    }

    /**
     * Records that the operation certainly had no effect and will have none. Use it for a refusal,
     * but not for a timeout.
     */
    public void failed() {
      end(Outcome.FAILED, null);
    }

    /**
     * Records that the outcome is unknown, so the operation may still take effect at any time. This
     * is the same as never ending the call.
     */
    public void unknown() {
      if (operation.outcome() != Outcome.UNKNOWN) {
        throw new IllegalStateException("the operation has ended already: " + operation);
      }
    }

    private synchronized void end(Outcome outcome, @Nullable O output) {
      ClientOperation<I, O> open = operation;
      if (open.outcome() != Outcome.UNKNOWN) {
        throw new IllegalStateException("the operation has ended already: " + open);
      }
      operation =
          new ClientOperation<>(
              open.client(),
              open.input(),
              outcome,
              output,
              open.invoked(),
              ticks.incrementAndGet());
    }

    /** Returns the operation as it is recorded now. */
    public ClientOperation<I, O> operation() {
      return operation;
    }
  }
}
