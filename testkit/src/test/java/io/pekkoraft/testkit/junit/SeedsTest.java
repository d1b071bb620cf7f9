package io.pekkoraft.testkit.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.RunByJUnit;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;

/** Runs a test through JUnit, and checks which seeds are used. */
class SeedsTest {

  /**
   * This class is run only by the tests below. Maven skips it, because its name does not end in
   * {@code Test} or {@code IT}.
   */
  static class Story {
    static final class Nothing implements StateMachine {
      @Override
      public byte[] apply(long index, byte[] command) {
        return command.clone();
      }

      @Override
      public void writeSnapshot(OutputStream out) {}

      @Override
      public void restore(InputStream in) {}
    }

    @RaftTest(stateMachine = Nothing.class, seeds = 10)
    void that_always_fails(Cluster cluster) {
      throw new AssertionError("this test fails at every seed, with members " + cluster.members());
    }
  }

  private static TestExecutionSummary run(String property, String value) {
    return RunByJUnit.run(Story.class, "that_always_fails", property, value, Cluster.class);
  }

  private static List<String> messages(TestExecutionSummary summary) {
    List<String> messages = new ArrayList<>();
    for (Failure failure : summary.getFailures()) {
      messages.add(String.valueOf(failure.getException().getMessage()));
    }
    return messages;
  }

  @Test
  void after_three_seeds_that_fail_the_others_are_skipped() {
    TestExecutionSummary summary = run("raft.seeds", "10");
    assertThat(summary.getTestsFailedCount()).isEqualTo(3);
    assertThat(summary.getTestsSkippedCount()).isEqualTo(7);
  }

  @Test
  void a_system_property_selects_a_single_seed() {
    TestExecutionSummary summary = run("raft.seed", "17");
    assertThat(summary.getTestsFailedCount()).isEqualTo(1);
    assertThat(summary.getTestsSkippedCount()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft.seed", "raft.shrink.seconds"})
  void a_number_that_the_test_needs_must_be_one(String option) {
    assertThat(messages(run(option, "abc")))
        .isNotEmpty()
        .allMatch(message -> message.contains("-D" + option + "=abc is not a number"));
  }

  static class Registered {
    @RegisterExtension final RaftExtension raft = RaftExtension.of(RaftTestKit.protocol());

    @Test
    void passes(Cluster cluster) {
      assertThat(cluster.members()).hasSize(3);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "raft.speed, -Draft.speed is no option of the test kit",
    "raft.seeds, Registered keeps the seed of its registered kit",
    "raft.picture, 'must be all, failed or none'",
    "raft.picture.steps, must be a number",
    "raft.scenarios, must be write"
  })
  void a_property_that_may_be_the_applications_only_causes_a_warning(String name, String warning) {
    PrintStream err = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      TestExecutionSummary summary =
          RunByJUnit.run(Registered.class, "passes", name, "a:2551,b:2551", Cluster.class);
      assertThat(messages(summary)).isEmpty();
    } finally {
      System.setErr(err);
    }
    assertThat(printed.toString(UTF_8)).contains(warning);
  }
}
