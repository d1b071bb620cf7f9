package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.simulated.Alarms.Note;
import io.pekkoraft.simulated.Alarms.PoisonSoon;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests the entry at which one timer's command starts a timer, and the next one's stops members.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class PoisonedTimerTest {
  @AutoClose
  private final AlarmProcesses alarms = new AlarmProcesses(2, ApplicationTestKit::lenient);

  private RaftStatus status(String process) {
    return alarms.call(process, ref -> ref.member().status());
  }

  @Test
  void all_members_go_on_after_a_skip() {
    alarms.ask("a", new PoisonSoon());
    alarms.cluster.elapse(Duration.ofSeconds(5));
    StoppedApplying stop = Objects.requireNonNull(status("a").stopped());

    Outcome skipped =
        alarms.call(
            "a", ref -> ref.member().skip(stop.index(), stop.chainHash(), AlarmProcesses.LIMIT));
    alarms.cluster.elapse(Duration.ofSeconds(5));

    assertThat(skipped).isInstanceOf(Outcome.Committed.class);
    assertThat(alarms.cluster.names())
        .allSatisfy(name -> assertThat(status(name).stopped()).isNull());
    alarms.ask("b", new Note("after"));
    assertThat(alarms.rings("c")).map(Alarms.Ring::name).endsWith("after");
  }
}
