package io.pekkoraft.simulated;

import static java.time.temporal.ChronoUnit.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.simulated.AlarmProcesses.Attempt;
import io.pekkoraft.simulated.Alarms.After;
import io.pekkoraft.simulated.Alarms.AskTooEarly;
import io.pekkoraft.simulated.Alarms.At;
import io.pekkoraft.simulated.Alarms.Cancel;
import io.pekkoraft.simulated.Alarms.ManyTimers;
import io.pekkoraft.simulated.Alarms.Note;
import io.pekkoraft.simulated.Alarms.Now;
import io.pekkoraft.simulated.Alarms.RefuseAfterAsking;
import io.pekkoraft.simulated.Alarms.Repeat;
import io.pekkoraft.simulated.Alarms.Ring;
import io.pekkoraft.simulated.Alarms.Send;
import io.pekkoraft.simulated.Alarms.SendLater;
import io.pekkoraft.simulated.Alarms.Split;
import io.pekkoraft.simulated.Alarms.Stamp;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the time, the timers and the effects of a replicated state, in simulated processes. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class HandlerContextTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static Stamp assertTimeIsRight(AlarmProcesses alarms, String process) {
    Stamp stamp = alarms.ask(process, new Now());
    assertThat(stamp.now()).isCloseTo(alarms.now(), within(200, MILLIS));
    return stamp;
  }

  @Test
  void the_first_command_after_an_outage_sees_the_time_and_the_timers_that_are_overdue() {
    try (var alarms = new AlarmProcesses()) {
      Stamp before = assertTimeIsRight(alarms, "b");
      alarms.ask("a", new At("overdue", alarms.now().plusSeconds(60)));
      alarms.ask("a", new At("never", Instant.MAX));
      alarms.ask("a", new After("paused", Duration.ofSeconds(20)));
      alarms.ask("a", new After("endless", ChronoUnit.FOREVER.getDuration()));

      alarms.restartFromSnapshots(Duration.ofHours(8));

      assertThat(assertTimeIsRight(alarms, "c").token()).isGreaterThan(before.token());
      assertThat(alarms.rings("a")).map(Ring::name).containsExactly("overdue");
      assertThat(alarms.rings("a").getFirst().at()).isAfter(before.now().plus(Duration.ofHours(8)));
      alarms.cluster.elapse(Duration.ofSeconds(21));
      assertThat(alarms.rings("b")).map(Ring::name).containsExactly("overdue", "paused");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {365, -365})
  void a_leaders_wrong_clock_moves_neither_the_time_nor_a_timer(int days) {
    try (var alarms = new AlarmProcesses()) {
      alarms.ask("a", new At("tomorrow", alarms.now().plus(Duration.ofDays(1))));
      String wrong = alarms.leader();
      alarms.cluster.machine(wrong).setTimeOfDayError(Duration.ofDays(days));
      alarms.cluster.elapse(SECOND);
      assertTimeIsRight(alarms, wrong);

      // Now only two clocks are left, and either could be the wrong one.
      List<String> others = alarms.cluster.others(wrong);
      alarms.cluster.crash(others.get(0));
      alarms.cluster.crash(wrong);
      alarms.cluster.start(wrong);
      Instant now = alarms.ask(wrong, new Now()).now();
      assertThat(now).isBetween(alarms.now().minusSeconds(10), alarms.now());

      alarms.cluster.start(others.get(0));
      alarms.cluster.elapse(Duration.ofSeconds(5));
      assertTimeIsRight(alarms, wrong);
      assertThat(alarms.rings(wrong)).isEmpty();
    }
  }

  @Test
  void when_all_clocks_are_set_back_the_time_slows_down_until_they_have_caught_up() {
    try (var alarms = new AlarmProcesses()) {
      Instant start = alarms.ask("a", new Now()).now();
      alarms.ask("a", new At("soon", start.plusSeconds(9)));
      alarms
          .cluster
          .names()
          .forEach(name -> alarms.cluster.machine(name).setTimeOfDayError(SECOND.negated()));

      alarms.cluster.elapse(Duration.ofSeconds(5));
      assertThat(alarms.ask("a", new Now()).now())
          .isCloseTo(start.plusMillis(4_500), within(100, MILLIS));
      alarms.cluster.elapse(Duration.ofSeconds(10));
      assertThat(alarms.ask("a", new Now()).now())
          .isCloseTo(alarms.now().minus(SECOND), within(200, MILLIS));
      assertThat(alarms.rings("a").getFirst().at())
          .isBetween(start.plusSeconds(9), start.plusMillis(9_100));
    }
  }

  @Test
  void a_timer_replaces_that_of_the_same_name_and_fires_once_unless_it_is_cancelled() {
    try (var alarms = new AlarmProcesses()) {
      Instant start = alarms.now();
      alarms.ask("a", new After("moved", SECOND));
      alarms.ask("a", new At("moved", start.plusSeconds(3)));
      alarms.ask("a", new At("hurried", start.plusSeconds(4)));
      alarms.ask("a", new After("hurried", SECOND));
      alarms.ask("a", new After("cancelled".repeat(100), SECOND));
      alarms.ask("a", new Cancel("cancelled".repeat(100)));
      alarms.ask("a", new At("past", Instant.MIN));
      alarms.cluster.elapse(Duration.ofSeconds(6));

      List<Ring> rings = alarms.rings("c");
      assertThat(rings).map(Ring::name).containsExactly("past", "hurried", "moved");
      assertThat(rings.getLast().at()).isBetween(start.plusSeconds(3), start.plusMillis(3_100));
    }
  }

  @Test
  void the_next_leader_repeats_an_effect_with_the_same_id() {
    try (var alarms = new AlarmProcesses()) {
      alarms.mailFails = true;
      alarms.ask("a", new Send("hello", 2));
      alarms.cluster.await("two attempts", SECOND, () -> alarms.attempts.size() == 2);
      List<Attempt> first = List.copyOf(alarms.attempts);
      alarms.mailFails = false;

      alarms.restartFromSnapshots(SECOND);
      alarms.cluster.elapse(Duration.ofSeconds(15));

      assertThat(first).doesNotHaveDuplicates();
      assertThat(alarms.attempts.subList(2, alarms.attempts.size()))
          .containsExactlyInAnyOrderElementsOf(first);
    }
  }

  @Test
  void a_refused_command_leaves_no_timer_and_no_effect() {
    try (var alarms = new AlarmProcesses()) {
      var refusal = alarms.failure(alarms.on("a", ref -> ref.ask(new RefuseAfterAsking())));
      alarms.cluster.elapse(SECOND);

      assertThat(refusal.refusal(String.class)).contains("on purpose");
      assertThat(alarms.rings("a")).isEmpty();
      assertThat(alarms.attempts).isEmpty();
    }
  }

  @Test
  void at_the_limit_of_timers_only_the_commands_that_add_some_are_refused() {
    try (var alarms = new AlarmProcesses()) {
      alarms.ask("a", new Repeat());
      alarms.ask("a", new ManyTimers("", 99_999));

      RaftRequestException full =
          alarms.failure(alarms.on("b", ref -> ref.ask(new ManyTimers("more", 1))));
      assertThat(full).hasMessageContaining("timers have reached their limit of 100000");
      assertThat(full.mayBeDone()).isFalse();
      int rings = alarms.rings("b").size();
      alarms.cluster.elapse(Duration.ofMillis(3_500));
      assertThat(alarms.rings("b")).as("a timer that restarts itself").hasSize(rings + 3);
      alarms.ask("b", new Cancel("7"));
      assertThat(alarms.ask("b", new ManyTimers("more", 1))).isEqualTo(Done.done());

      alarms.ask("b", new Cancel("8"));
      alarms.ask("b", new Split("", 2));
      alarms.cluster.elapse(SECOND);
      assertThat(alarms.rings("b"))
          .as("timers that start more timers")
          .map(Ring::name)
          .contains("ll", "lr", "rl", "rr");
    }
  }

  @Test
  void at_the_limit_of_effects_a_timer_that_adds_one_waits_for_room() {
    try (var alarms = new AlarmProcesses()) {
      alarms.mailFails = true;
      alarms.ask("a", new Send("many", 10_000));
      alarms.ask("a", new SendLater("late"));
      alarms.cluster.elapse(Duration.ofSeconds(3));
      assertThat(alarms.failure(alarms.on("a", ref -> ref.ask(new Send("refused", 1)))))
          .hasMessageContaining("effects have reached their limit of 10000");

      alarms.mailFails = false;
      alarms.cluster.await(
          "the late mail",
          AlarmProcesses.LIMIT,
          () ->
              alarms.attempts.reversed().stream()
                  .limit(64)
                  .anyMatch(it -> it.text().equals("late")));
      assertThat(alarms.attempts).map(Attempt::text).doesNotContain("refused");
    }
  }

  @Test
  void waiting_effects_are_limited_in_bytes_too() {
    try (var alarms = new AlarmProcesses()) {
      alarms.mailFails = true;
      alarms.ask("a", new Send("x".repeat(1 << 16), 1 << 8));

      assertThat(alarms.failure(alarms.on("a", ref -> ref.ask(new Send("refused", 1)))))
          .hasMessageContaining("16 MiB");
    }
  }

  @Test
  void a_running_group_gets_the_time_with_the_first_version_that_uses_it() {
    try (var alarms = new AlarmProcesses(1, kit -> kit)) {
      alarms.version = 2;
      restart(alarms, "a");
      alarms.ask("a", new Note("old"));
      CompletionStage<Done> waiting =
          alarms.on(
              "a",
              ref -> ref.withTimeout(AlarmProcesses.LIMIT).fromVersion(2).ask(new Note("new")));
      restart(alarms, "b");
      assertThat(waiting).isNotDone();
      restart(alarms, "c");
      alarms.cluster.await("the new version", AlarmProcesses.LIMIT, waiting);

      List<Ring> rings = alarms.rings("c");
      assertThat(rings.getFirst()).isEqualTo(new Ring("old", Instant.EPOCH));
      assertThat(rings.getLast().at()).isCloseTo(alarms.now(), within(500, MILLIS));
    }
  }

  private static void restart(AlarmProcesses alarms, String process) {
    alarms.cluster.crash(process);
    alarms.cluster.start(process);
    var unused = alarms.rings(process);
  }

  @Test
  void a_timer_cannot_hold_a_command_that_the_version_in_force_does_not_know() {
    try (var alarms = new AlarmProcesses()) {
      alarms.version = 3;
      restart(alarms, "a");

      assertThat(alarms.failure(alarms.on("a", ref -> ref.ask(new AskTooEarly()))))
          .hasMessageContaining("OfLastVersion has no handler in version 2");
    }
  }
}
