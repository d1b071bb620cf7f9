package io.pekkoraft.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class DeadlinesTest {
  private static CompletableFuture<String> after(ActorTestKit kit, Duration delay) {
    return Deadlines.complete(kit.system(), new CompletableFuture<>(), delay, () -> "expired");
  }

  @Test
  void a_timeout_of_a_year_does_not_expire_early() {
    ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    try {
      ManualTime time = ManualTime.get(kit.system());
      CompletableFuture<String> future = after(kit, Duration.ofDays(365));
      time.timePasses(Duration.ofDays(364));
      assertThat(future).isNotDone();
      time.timePasses(Duration.ofDays(1));
      assertThat(future).isCompletedWithValue("expired");
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void an_unlimited_timeout_expires_when_the_actor_system_shuts_down() {
    ActorTestKit kit = ActorTestKit.create();
    CompletableFuture<String> future = after(kit, ChronoUnit.FOREVER.getDuration());
    kit.shutdownTestKit();

    assertThat(future).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("expired");
  }
}
