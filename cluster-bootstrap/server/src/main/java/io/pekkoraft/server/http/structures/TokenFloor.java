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
 * Ensures that the fencing tokens of locks keep growing after a restore or a recovery, even if lock
 * requests carry no timestamp.
 *
 * <p>A restore or a recovery starts a new epoch, and can set the token counter back. Normally that
 * is harmless, because a lock command carries a wall-clock timestamp, and the granted token is
 * never lower than that timestamp. A request with an {@code Idempotency-Key} cannot carry a
 * timestamp, because its retry must be the identical command. All locks share one token counter, so
 * this node raises that counter once per epoch, by briefly acquiring a dummy lock with the current
 * timestamp.
 */
final class TokenFloor {
  private static final String NAME = "pekko-raft/token-floor";

  private volatile long raisedInEpoch;

  static long nowMicros() {
    return TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
  }

  /** Raises the token counter, and completes with an error response if that fails. */
  CompletionStage<Optional<HttpResponse>> raise(RaftGroup group, Duration timeout) {
    long epoch = group.epoch();
    if (epoch != 0 && epoch == raisedInEpoch) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    // If another node holds the dummy lock, that node has already raised the counter.
    Command acquire = new Command.Acquire(NAME, NAME, 1, 1, 0, nowMicros());
    return group
        .propose(Layout.command(acquire), timeout)
        .thenApply(outcome -> {
          if (StructureCalls.resultOf(outcome)
              instanceof StructureCalls.CallResult.Refused refused) {
            return Optional.of(refused.why());
          }
          raisedInEpoch = epoch;
          return Optional.empty();
        });
  }
}
