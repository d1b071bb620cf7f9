package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.CommandRequest;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Reports the failures of a {@link RequestQueue}'s requests, and samples of their latency. */
final class RequestStatistics {
  private volatile Consumer<Outcome> failures = failure -> {};
  private volatile LongConsumer latencies = nanos -> {};

  /** The command that is being timed. Timing one at a time keeps the cost independent of load. */
  private volatile @Nullable ClientRequest sample;

  void reportFailuresTo(Consumer<Outcome> listener) {
    failures = listener;
  }

  void reportLatenciesTo(LongConsumer listener) {
    latencies = listener;
  }

  void admitted(ClientRequest request) {
    if (sample == null && request instanceof CommandRequest) {
      sample = request;
    }
  }

  /** A watch waits for the next entry. It is no failure if none comes. */
  private static boolean isQuietWait(ClientRequest request, Outcome outcome) {
    return outcome instanceof Outcome.TimedOut
        && request.consistency() instanceof ReadConsistency.NotBefore;
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  void ended(ClientRequest request, Outcome outcome) {
    boolean succeeded = outcome instanceof Outcome.Committed;
    if (!succeeded && !isQuietWait(request, outcome)) {
      failures.accept(outcome);
    }
    if (sample == request) {
      sample = null;
      if (succeeded) {
        latencies.accept(request.waitedNanos());
      }
    }
  }
}
