package io.pekkoraft.replicated;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.PatientClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Holds a command back until the group uses the state machine version that the command needs.
 * During an upgrade, the group would otherwise refuse the command, and remember that refusal under
 * the command's idempotency key.
 */
final class VersionWait {
  private final PatientClient client;
  private final LongSupplier clock;

  /** The highest version that the group is known to use. */
  private final AtomicInteger seen = new AtomicInteger(1);

  VersionWait(PatientClient client, LongSupplier clock) {
    this.client = client;
    this.clock = clock;
  }

  /**
   * @param send sends the command; its argument is the remaining timeout
   */
  CompletionStage<Outcome> thenSend(
      int needed, Duration timeout, Function<Duration, CompletionStage<Outcome>> send) {
    if (needed <= seen.get()) {
      return send.apply(timeout);
    }
    long startNanos = clock.getAsLong();
    return client
        .readUntil(
            RequestLayout.versionCheck(needed), answer -> !ReplyLayout.isRefused(answer), timeout)
        .thenCompose(outcome -> {
          if (outcome instanceof ReadOutcome.Refused refused) {
            return CompletableFuture.completedFuture(refused.why());
          }
          byte[] answer = ((ReadOutcome.Answered) outcome).answer();
          if (ReplyLayout.isRefused(answer)) {
            return CompletableFuture.completedFuture(
                new Outcome.Rejected(ReplyLayout.text(answer)));
          }
          seen.accumulateAndGet(needed, Math::max);
          return send.apply(timeout.minusNanos(clock.getAsLong() - startNanos));
        });
  }
}
