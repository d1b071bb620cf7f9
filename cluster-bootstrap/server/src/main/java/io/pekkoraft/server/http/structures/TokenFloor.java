package io.pekkoraft.server.http.structures;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Layout;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Keeps lock tokens above those of earlier epochs when a request for a lock has no time of day.
 *
 * <p>Tokens are at least the time of day in the command, so that they do not go back when the group
 * is restored. A request with an {@code Idempotency-Key} cannot carry that time: its retry has to
 * be the same command. All locks share one counter, so this node first takes a lock of its own, for
 * a nanosecond and with the time of day, once in each epoch.
 */
final class TokenFloor {
  private static final String NAME = "pekko-raft/token-floor";

  private volatile long raisedInEpoch;

  static long nowMicros() {
    return TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
  }

  /** Completes with a refusal if the floor could not be raised. */
  CompletionStage<Optional<HttpResponse>> raise(RaftGroup group, Duration timeout) {
    long epoch = group.epoch();
    if (epoch != 0 && epoch == raisedInEpoch) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    // If another node holds it just now, that node has raised the floor.
    Command acquire = new Command.Acquire(NAME, NAME, 1, 1, 0, nowMicros());
    return group
        .propose(Layout.command(acquire), timeout)
        .thenApply(
            outcome -> {
              if (StructureCalls.said(outcome) instanceof StructureCalls.Said.Refused refused) {
                return Optional.of(refused.why());
              }
              raisedInEpoch = epoch;
              return Optional.empty();
            });
  }
}
