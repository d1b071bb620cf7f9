package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RetriedRequestTest {
  @Test
  void only_a_non_idempotent_request_uses_its_whole_timeout_for_one_attempt() {
    RequestQueue queue = new RequestQueue(1, () -> 0, Duration.ofMillis(50));
    List<Duration> waits = new ArrayList<>();
    Function<Duration, CompletionStage<Outcome>> unanswered =
        wait -> {
          waits.add(wait);
          return new CompletableFuture<>();
        };
    ActorTestKit kit = ActorTestKit.create();
    try {
      ClientScheduler scheduler = ClientScheduler.of(kit.system());
      Duration hour = Duration.ofHours(1);
      assertThat(RetriedRequest.idempotent(scheduler, queue, ResultType.COMMAND, hour, unanswered))
          .isNotDone();
      assertThat(RetriedRequest.whileNotDone(scheduler, queue, hour, unanswered)).isNotDone();
    } finally {
      kit.shutdownTestKit();
    }
    assertThat(waits.get(0)).isEqualTo(Duration.ofSeconds(2));
    assertThat(waits.get(1)).isGreaterThan(Duration.ofMinutes(59));
  }
}
