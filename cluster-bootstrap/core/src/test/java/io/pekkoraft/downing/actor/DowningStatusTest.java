package io.pekkoraft.downing.actor;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.testkit.fullstack.QuietLog;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
class DowningStatusTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final DowningStatus status = DowningStatus.of(kit.system());

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  @Test
  void only_a_node_that_has_ended_fails_the_liveness_check() {
    for (State state : State.values()) {
      status.update(state, "of a test", 0);
      assertThat(status.health().alive()).as("%s", state).isEqualTo(state != State.ENDED);
    }
  }

  @Test
  void a_paused_node_stays_ready_only_for_the_first_25_seconds_of_each_pause() {
    for (long begins = 0; begins <= 100; begins += 100) {
      status.update(State.RUNNING, "", SECONDS.toNanos(begins));
      status.update(State.PAUSED, "of a test", SECONDS.toNanos(begins + 10));
      status.update(State.PAUSED, "of a test", SECONDS.toNanos(begins + 34));
      assertThat(status.health().ready()).isTrue();
      status.update(State.PAUSED, "of a test", SECONDS.toNanos(begins + 35));
      assertThat(status.health().ready()).isFalse();
    }
  }
}
