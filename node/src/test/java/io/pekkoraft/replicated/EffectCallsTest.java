package io.pekkoraft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Effect;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CyclicBarrier;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests the threads on which the handlers of effects run. */
class EffectCallsTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @AfterAll
  static void end() {
    KIT.shutdownTestKit();
  }

  private static List<CompletionStage<?>> start(int count, EffectHandler<String> handler) {
    SerializedValues values = new SerializedValues(KIT.system());
    EffectCalls calls =
        EffectCalls.of(new Handlers<>().onEffect(String.class, handler), values, KIT.system());
    Effect effect = new Effect(1, 0, values.write("the effect", "mail"), 0);
    return Stream.<CompletionStage<?>>generate(() -> calls.start(effect, 1)).limit(count).toList();
  }

  @Test
  void more_effects_can_block_than_pekko_has_threads_for_that() {
    CyclicBarrier all = new CyclicBarrier(64);

    assertThat(start(64, (mail, id) -> CompletableFuture.completedFuture(all.await())))
        .allSatisfy(done -> assertThat(done).succeedsWithin(LIMIT));
  }

  @Test
  void a_checked_exception_fails_the_attempt() {
    CompletionStage<?> attempt =
        start(
                1,
                (mail, id) -> {
                  throw new IOException("no connection");
                })
            .getFirst();

    assertThat(attempt)
        .failsWithin(LIMIT)
        .withThrowableThat()
        .withCauseInstanceOf(IOException.class);
  }
}
