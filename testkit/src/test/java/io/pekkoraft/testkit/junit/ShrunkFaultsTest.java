package io.pekkoraft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.RunByJUnit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.search.Choices;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that random faults are recorded as steps that can be replayed, and that a failing run is
 * shrunk to the few steps that cause the failure.
 */
@Tag("slow")
class ShrunkFaultsTest {
  private static final Duration SHORT = Duration.ofSeconds(15);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /**
   * A state machine in which each command flips a bit. It has a deliberate bug: {@code restore}
   * keeps the bits that are already set.
   */
  private static final class Bits implements StateMachine {
    private final BitSet bits = new BitSet();

    @Override
    public byte[] apply(long index, byte[] command) {
      bits.flip(command[0]);
      return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(bits.toByteArray());
    }

    @Override
    public void restore(InputStream in) throws IOException {
      bits.or(BitSet.valueOf(in.readAllBytes()));
    }
  }

  /** Failing tests, which are run only by the tests below. */
  static class Faulty {
    static final RaftTestKit KIT =
        RaftTestKit.of(Bits::new).commands(random -> new byte[] {(byte) random.nextInt(64)});
    private static int runs;

    @RaftTest
    void keeps_old_state(Cluster cluster) {
      cluster.faults(MINUTE);
    }

    @RaftTest
    void fails_only_once(Cluster cluster) {
      cluster.faults(Duration.ofSeconds(1));
      assertThat(runs++).isPositive();
    }

    @RaftTest
    void asserts_in_a_helper(Cluster cluster) {
      failWithAndWithoutFaults(cluster);
    }

    @RaftTest
    void asserts_all(Cluster cluster) {
      assertAll(() -> failWithAndWithoutFaults(cluster));
    }

    @RaftTest
    void asserts_in_a_chain(Cluster cluster) {
      cluster.faults(Duration.ofMillis(100));
      List<String> seen = recorded(cluster.choices()).isEmpty() ? List.of() : List.of("a fault");
      assertThat(seen).isNotEmpty().as("the original failure").doesNotContain("a fault");
    }

    @RaftTest
    void waits_twice(Cluster cluster) {
      cluster.faults(Duration.ofMillis(100));
      boolean calm = recorded(cluster.choices()).isEmpty();
      cluster.await("calm", Duration.ZERO, () -> calm);
      cluster.await("calm", Duration.ZERO, () -> !calm);
    }

    @RaftTest
    void waits_for_ever_without_faults(Cluster cluster) {
      cluster.faults(Duration.ofMillis(100));
      while (recorded(cluster.choices()).isEmpty()) {
        cluster.elapse(MINUTE);
      }
      throw new AssertionError("the original failure");
    }

    @RaftTest
    void sends_many_requests(Cluster cluster) {
      String leader = cluster.awaitLeader();
      cluster.isolate(leader);
      cluster.every(Duration.ofMillis(50), () -> cluster.propose(leader));
      cluster.await("nothing", Duration.ofSeconds(5), () -> false);
    }
  }

  /** An application that loses money if the process c ends in one fifth of each second. */
  static class Transfers {
    private int underWay;
    private boolean open = true;

    final ApplicationTestKit kit =
        ApplicationTestKit.of(system -> {
          if (system.address().host().contains("c")) {
            after(system, 800, () -> transfer(system));
          }
        });

    private static void after(ActorSystem<?> system, long millis, Runnable action) {
      system.scheduler().scheduleOnce(Duration.ofMillis(millis), action, system.executionContext());
    }

    private void transfer(ActorSystem<?> system) {
      if (open) {
        underWay++;
        after(system, 200, () -> underWay--);
        after(system, 1_000, () -> transfer(system));
      }
    }

    @ApplicationTest
    void loses_nothing(ApplicationCluster cluster) {
      cluster.faults(SHORT.multipliedBy(2));
      open = false;
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(underWay).isZero();
    }
  }

  @Test
  void a_crash_at_the_right_moment_is_shrunk_to_one_step_with_round_times() {
    Throwable failure =
        RunByJUnit.run(
                Transfers.class, "loses_nothing", "raft.seeds", "12", ApplicationCluster.class)
            .getFailures()
            .get(0)
            .getException();
    String report = String.valueOf(failure.getSuppressed()[0].getMessage());
    assertThat(report.split("\"\"\"", -1)[1].strip())
        .matches("at \\d+(\\.\\d)? s( for \\d+ s)?: (crash|lose-power|terminate) \\w+");
  }

  private static void failWithAndWithoutFaults(Cluster cluster) {
    cluster.faults(Duration.ofMillis(100));
    boolean calm = recorded(cluster.choices()).isEmpty();
    assertTrue(calm, "the original failure");
    assertFalse(calm, "another failure");
  }

  private static String report(String test) {
    Faulty.runs = 0;
    Throwable[] notes =
        RunByJUnit.run(Faulty.class, test, "raft.seed", "2", Cluster.class)
            .getFailures()
            .get(0)
            .getException()
            .getSuppressed();
    return String.valueOf(notes[notes.length - 1].getMessage());
  }

  private static String recorded(Choices choices) {
    return choices.result(0, null).steps().stream()
        .map(choice -> choice.step().toString())
        .collect(Collectors.joining("\n"));
  }

  @Test
  void a_failure_from_a_faulty_restore_shrinks_to_one_step_that_also_fails_with_another_seed() {
    String report = report("keeps_old_state");
    String steps = report.split("\"\"\"", -1)[1].strip();
    assertThat(report.lines()).hasSizeLessThan(45);
    assertThat(report).containsPattern("The check \".+\" failed:");
    assertThat(steps).hasLineCount(1);
    assertThatThrownBy(() -> Faulty.KIT.seed(99).start().faults(MINUTE, steps))
        .isInstanceOf(InvariantViolation.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "asserts_in_a_helper",
        "asserts_all",
        "asserts_in_a_chain",
        "waits_twice",
        "waits_for_ever_without_faults"
      })
  void shrinking_keeps_the_assertion_that_has_failed(String test) {
    assertThat(report(test))
        .contains("For a regression test")
        .doesNotContain("also fails without a fault");
  }

  @Test
  void the_failure_report_shows_the_role_changes_and_some_of_many_requests() {
    String report = report("sends_many_requests");
    assertThat(report).contains("becomes candidate");
    assertThat(report.lines().filter(line -> line.contains("propose")))
        .hasSizeBetween(10, 20)
        .anyMatch(line -> line.contains("=> Indeterminate"))
        .anyMatch(line -> line.contains("=> NoLeader"));
  }

  @ParameterizedTest
  @CsvSource({"2, cut off", "6, cut one way"})
  void the_fault_statistics_use_one_name_for_long_and_short_faults_of_the_same_kind(
      long seed, String kind) {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system -> {}).processes(2).seed(seed).start()) {
      assertThat(cluster.faults(MINUTE)).containsKey(kind).doesNotContainKeys("isolate", "cut");
    }
  }

  @Test
  void a_failure_that_does_not_repeat_itself_is_not_shrunk() {
    assertThat(report("fails_only_once"))
        .contains("does not repeat itself")
        .doesNotContain("regression");
  }

  @Test
  void replaying_the_recorded_faults_of_a_group_gives_the_same_run() {
    for (int seed = 1; seed <= 20; seed++) {
      Cluster random = RaftTestKit.protocol().seed(seed).start();
      random.faults(SHORT);
      Cluster given = RaftTestKit.protocol().seed(seed).start();
      given.faults(SHORT, recorded(random.choices()));
      for (String member : given.members()) {
        assertThat(given.sent(member, Heartbeat.class))
            .as("seed %d", seed)
            .isEqualTo(random.sent(member, Heartbeat.class));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void replaying_the_recorded_faults_of_an_application_gives_the_same_run(int processes) {
    ApplicationTestKit kit = ApplicationTestKit.of(system -> {}).processes(processes);
    try (ApplicationCluster random = kit.start();
        ApplicationCluster given = kit.start()) {
      random.faults(SHORT.multipliedBy(2));
      given.faults(SHORT.multipliedBy(2), recorded(random.choices()));
      assertThat(withoutRepairs(given)).isEqualTo(withoutRepairs(random));
    }
  }

  /**
   * Returns the run's trace without the lines about healed links. Two equivalent runs may differ in
   * those lines: if two cuts of one link overlap, the link is healed twice, and the second time has
   * no effect.
   */
  private static List<String> withoutRepairs(ApplicationCluster cluster) {
    return cluster.world().lines().stream().filter(line -> !line.contains("heal")).toList();
  }

  @Test
  void a_violated_invariant_ends_the_run_even_while_a_process_is_paused_inside_a_handler() {
    try (ApplicationCluster cluster = ApplicationTestKit.of(system -> {}).processes(1).start()) {
      cluster.world().schedule(1, () -> cluster.machine("a").run(() -> cluster.work(SHORT)));
      cluster.always("a is not paused", () -> !cluster.machine("a").isPaused());
      assertThatThrownBy(() -> cluster.faults(MINUTE, "at 1 s: pause a"))
          .isInstanceOf(InvariantViolation.class);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "crash a, must have the form",
    "at 16 s: crash a, after the faults have ended",
    "at 1 s: burn a, names no fault",
    "at 1 s: crash z, must name some of",
    "at 1 s: cut a, a->b",
    "at 1 s: slow-disk a, needs a value for factor"
  })
  void a_wrong_step_is_refused(String step, String advice) {
    assertThatThrownBy(() -> Cluster.of(3).faults(SHORT, step))
        .hasMessageContainingAll(step, advice);
  }
}
