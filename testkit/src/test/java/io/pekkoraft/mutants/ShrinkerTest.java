package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a failing simulation run is shrunk to a run that is short enough to read, and that
 * still fails in the same way.
 */
@ExtendWith(QuietLog.class)
@Tag("mutants")
class ShrinkerTest {
  private static final int FEW_EVENTS = 200;
  private static final long FEW_MILLIS = 5_000;

  /** Finds and shrinks a run that fails with the mutant, and returns the fields of the report. */
  private static List<String> shrunk(String id, Trial trial, int seeds) throws IOException {
    Mutant mutant =
        Mutant.all().stream().filter(known -> known.id().equals(id)).findFirst().orElseThrow();
    long begun = System.nanoTime();
    // Another seed may show the bug only through a late effect, which no short run can have.
    List<Long> recordedFirst = SeedCache.open("recorded.tsv").candidates(id, seeds);
    Hunt.Catch caught = new Hunt().hunt(mutant.on(trial), recordedFirst);
    assertThat(caught).as("found within %s seeds", seeds).isNotNull();
    List<String> fields = List.of(caught.by().split("\t", -1));
    System.out.printf(
        "%s, seed %d, in %.0f s: %s%n",
        mutant, caught.seed(), (System.nanoTime() - begun) / 1e9, String.join("\n  ", fields));
    return fields;
  }

  @ParameterizedTest
  @ValueSource(strings = {"M01", "X21", "X43"})
  void a_failing_run_is_shrunk_and_still_fails(String id) throws IOException {
    List<String> fields = shrunk(id, Trial.SHRINK, 50);
    assertThat(Long.parseLong(fields.get(1))).as("events").isLessThanOrEqualTo(FEW_EVENTS);
    assertThat(fields.get(2))
        .as("the violation when the printed plan is replayed")
        .isEqualTo(fields.get(0));
  }

  /**
   * Each case takes dozens of full-stack runs, so this test runs only with {@code
   * -Draft.fullstack.shrink=true}.
   */
  @ParameterizedTest
  @ValueSource(strings = {"F16", "F17", "F19"})
  @Timeout(600) // generous, for a busy machine
  @EnabledIfSystemProperty(named = "raft.fullstack.shrink", matches = "true")
  void a_failing_full_stack_run_is_shrunk_and_still_fails(String id) throws IOException {
    List<String> fields = shrunk(id, Trial.SHRINK_FULLSTACK, 20);
    String millis = fields.get(2).replaceAll(".*,millis=(\\d+),.*", "$1");
    assertThat(Long.parseLong(millis))
        .as("the duration of the faults")
        .isLessThanOrEqualTo(FEW_MILLIS);
    assertThat(fields.get(4))
        .as("the violation when the printed plan is replayed")
        .isEqualTo(fields.get(0));
  }
}
