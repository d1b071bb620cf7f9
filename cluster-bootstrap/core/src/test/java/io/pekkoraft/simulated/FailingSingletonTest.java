package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FailedSingletons;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when health names a singleton that its supervisor keeps restarting. */
@Tag("slow")
@Tag("pekko-internals")
@ExtendWith(QuietLog.class)
class FailingSingletonTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private boolean isBroken = true;
  private int failures;

  private static ApplicationCluster start(Behavior<String> behavior) {
    return ApplicationTestKit.of(
            system -> RaftSingleton.get(system).init(RaftSingletonActor.of(behavior, "worker")))
        .start();
  }

  private Behavior<String> supervised(Duration failsAfter, Duration backOff) {
    Behavior<String> worker =
        Behaviors.withTimers(timers -> {
          if (failsAfter.isZero()) {
            useDatabase();
          }
          timers.startSingleTimer("work", failsAfter);
          return Behaviors.receiveMessage(work -> {
            useDatabase();
            return Behaviors.same();
          });
        });
    return Behaviors.supervise(worker)
        .onFailure(SupervisorStrategy.restartWithBackoff(backOff, backOff, 0));
  }

  private void useDatabase() {
    if (isBroken) {
      failures++;
      throw new IllegalStateException("the table is missing");
    }
  }

  private static List<String> reporting(ApplicationCluster cluster) {
    return cluster.names().stream()
        .filter(name -> FailedSingletons.of(cluster.system(name)).count() > 0)
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"PT0S, PT1S", "PT0S, PT10M", "PT30S, PT8S"})
  void a_singleton_that_fails_after_each_start_is_named(Duration failsAfter, Duration backOff) {
    try (ApplicationCluster cluster = start(supervised(failsAfter, backOff))) {
      cluster.await("a report", LIMIT, () -> reporting(cluster).size() == 1);
      for (int second = 0; second < 6; second++) {
        cluster.elapse(Duration.ofSeconds(1));
        assertThat(reporting(cluster)).hasSize(1);
      }
    }
  }

  /** Gets a message each second, and uses the database at every n-th. */
  private Behavior<String> restartedAtOnce(int everyNth) {
    Behavior<String> worker =
        Behaviors.withTimers(timers -> {
          timers.startTimerAtFixedRate("work", Duration.ofSeconds(1));
          AtomicInteger messages = new AtomicInteger();
          return Behaviors.receiveMessage(work -> {
            if (messages.incrementAndGet() % everyNth == 0) {
              useDatabase();
            }
            return Behaviors.same();
          });
        });
    return Behaviors.supervise(worker).onFailure(SupervisorStrategy.restart());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void a_singleton_without_a_back_off_is_named_while_it_fails_soon_after_each_start(int everyNth) {
    try (ApplicationCluster cluster = start(restartedAtOnce(everyNth))) {
      cluster.expectError(IllegalStateException.class);
      cluster.await("a report", LIMIT, () -> reporting(cluster).size() == 1);
      assertThat(failures).isEqualTo(10);
      isBroken = false;
      cluster.elapse(Duration.ofSeconds(7));
      assertThat(reporting(cluster)).isEmpty();
    }
  }

  @Test
  void a_singleton_without_a_back_off_is_not_named_for_some_bad_messages() {
    try (ApplicationCluster cluster = start(restartedAtOnce(6))) {
      cluster.expectError(IllegalStateException.class);
      cluster.await("many failures", LIMIT, () -> failures == 12);
      assertThat(reporting(cluster)).isEmpty();
    }
  }

  @Test
  void a_supervisor_that_comes_after_the_first_message_counts_too() {
    Behavior<String> later =
        Behaviors.setup(context -> {
          context.getSelf().tell("configured");
          return Behaviors.receiveMessage(any -> supervised(Duration.ZERO, LIMIT));
        });
    try (ApplicationCluster cluster = start(later)) {
      cluster.await("a report", LIMIT, () -> reporting(cluster).size() == 1);
      assertThat(failures).isOne();
    }
  }

  @Test
  void the_report_ends_when_the_singleton_works_again() {
    try (ApplicationCluster cluster = start(supervised(Duration.ZERO, Duration.ofSeconds(1)))) {
      cluster.await("a report", LIMIT, () -> reporting(cluster).size() == 1);
      isBroken = false;
      cluster.elapse(Duration.ofSeconds(62));
      assertThat(reporting(cluster)).isEmpty();
    }
  }

  @Test
  void a_singleton_that_works_between_its_failures_is_not_named() {
    Duration backOff = Duration.ofSeconds(9);
    try (ApplicationCluster cluster = start(supervised(Duration.ofSeconds(61), backOff))) {
      cluster.await("two failures", LIMIT, () -> failures == 2);
      cluster.elapse(backOff);
      assertThat(reporting(cluster)).isEmpty();
    }
  }
}
