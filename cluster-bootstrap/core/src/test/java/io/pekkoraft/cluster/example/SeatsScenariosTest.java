package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.scenario.ScenarioTests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests scenario files that use an application's replicated state. One of them is shown in
 * docs/scenarios.md.
 */
@Tag("slow")
class SeatsScenariosTest {
  @TempDir Path folder;

  // docs: begin scenarios
  @TestFactory
  Stream<DynamicNode> scenarios() {
    RaftTestKit kit = RaftTestKit.replicating(new Seats());
    return ScenarioTests.in(Path.of("src/test/resources/seats"), kit);
  }

  // docs: end

  /**
   * Runs the given steps on a group that is already formed. The steps are separated by semicolons.
   */
  private void play(Replicated<?> state, String steps) throws Throwable {
    Files.writeString(
        folder.resolve("a.scenario"),
        ("settings retained-log-bytes 512; hide everything; formed;" + steps).replace(';', '\n'));
    DynamicNode test = ScenarioTests.in(folder, RaftTestKit.replicating(state)).toList().get(0);
    ((DynamicTest) test).getExecutable().execute();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "commit Book(\"#1\") at b; read r at c; await r replied State([\"#1\"])",
        "propose x = Book(\"\") at a; await x rejected \"NO_NAME\"; expect x refused",
        "isolate c; commit Book(\"ann\") at a; read r = Taken at c locally; await r replied 0",
        "crash c; commit x = Book(\"ann\") at a 40 times; expect count(x committed) = 40; start c;"
            + " await converged; expect snapshot(c) > 0; read r = Taken at c; await r replied 40"
      })
  void a_scenario_sends_commands_and_queries(String steps) throws Throwable {
    play(new Seats(), steps);
  }

  @Test
  void a_formed_group_uses_the_newest_version_of_a_state_that_is_defined_with_replicated_of()
      throws Throwable {
    play(
        Replicated.of("sum", 0L, Long.class, Long::sum)
            .fromVersion(2, Long.class, (sum, n) -> sum + 2 * n),
        "crash c; commit x = -5 at b 3 times; expect x replied -30");
  }

  @Test
  void a_scenario_upgrades_the_members_from_an_earlier_version() throws Throwable {
    play(
        new SeatsUpgradeTest.SeatsWithCancel().upToVersion(1),
        "commit Book(\"ann\") at a; upgrade a b to 2; formed; expect version(a) = 1;"
            + " upgrade c to 2; commit x = Cancel(\"ann\") at c; expect x replied 0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "commit x = Book(\"ann\") at a; expect x replied 2 | ms x replied 1.",
        "commit Book(\"\") at a | NO_NAME",
        "propose x = Book(\"\") at a; await x rejected \"full\" | NO_NAME",
        "crash a b; commit Book(\"ann\") at c | expected the command to be committed",
        "expect no leader | mvn test -Dtest=SeatsScenariosTest -Draft.scenarios.only='a.scenario'",
        "commit at a | a.scenario:4: expected a command of 'seats'",
        "commit Taken() at a | a.scenario:4: Taken is not a value of type Book",
        "read r at a; await shown(r) > 0 | only with the built-in state",
        "upgrade a to 2 | a.scenario:4: the definition has the versions 1 to 1"
      })
  void a_failure_says_what_is_wrong(String steps, String why) {
    assertThatThrownBy(() -> play(new Seats(), steps)).hasMessageContaining(why);
  }

  @Test
  void a_state_that_is_not_deterministic_fails_the_scenario() {
    AtomicLong shared = new AtomicLong();
    Replicated<Long> state = Replicated.of("sum", 0L, Long.class, (sum, n) -> shared.addAndGet(n));
    assertThatThrownBy(() -> play(state, "commit 1 at a; await converged"))
        .hasMessageContaining("A check of the test kit failed");
  }

  @Test
  void a_kit_without_a_replicated_state_is_refused() {
    assertThatThrownBy(() -> ScenarioTests.in(folder, RaftTestKit.protocol()))
        .hasMessageContaining("RaftTestKit.replicating");
  }
}
