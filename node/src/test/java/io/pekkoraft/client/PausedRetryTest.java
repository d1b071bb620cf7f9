package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PausedRetryTest {
  private final Thread testThread = Thread.currentThread();
  private final CompletableFuture<Void> retryIsPaused = new CompletableFuture<>();
  private final CompletableFuture<Void> retryGoesOn = new CompletableFuture<>();
  private final CompletableFuture<Duration> secondAttempt = new CompletableFuture<>();
  private final AtomicInteger attempts = new AtomicInteger();

  /** A clock that blocks the retrying thread until the test releases it. */
  private long nanos() {
    if (!Thread.currentThread().equals(testThread)) {
      retryIsPaused.complete(null);
      retryGoesOn.join();
    }
    return 0;
  }

  private CompletionStage<Outcome> attempt(Duration left) {
    if (attempts.incrementAndGet() == 1) {
      return CompletableFuture.completedFuture(new Outcome.NoLeader("an election is under way"));
    }
    secondAttempt.complete(left);
    return new CompletableFuture<>();
  }

  @Test
  void a_request_is_indeterminate_if_it_times_out_just_before_a_retry_is_sent() throws Exception {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "test",
            BootstrapSetup.create(ConfigFactory.load())
                .and(new TimeAndChance(this::nanos, new Random(1))));
    try {
      RequestQueue queue = new RequestQueue(1, () -> 0, Duration.ofMillis(1));
      CompletableFuture<Outcome> answer =
          RetriedRequest.idempotent(
                  ClientScheduler.of(system),
                  queue,
                  ResultType.COMMAND,
                  Duration.ofHours(1),
                  this::attempt)
              .toCompletableFuture();
      retryIsPaused.get(60, TimeUnit.SECONDS);

      system.terminate(); // This fires the timer for the request's deadline.
      Outcome outcome = answer.get(60, TimeUnit.SECONDS);
      retryGoesOn.complete(null);

      assertThat(secondAttempt.get(60, TimeUnit.SECONDS)).isPositive();
      assertThat(outcome).isInstanceOf(Outcome.Indeterminate.class);
    } finally {
      retryGoesOn.complete(null);
      system.terminate();
    }
  }
}
