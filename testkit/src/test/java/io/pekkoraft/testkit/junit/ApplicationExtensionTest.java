package io.pekkoraft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.RunByJUnit;
import io.pekkoraft.testkit.engine.Pictures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs application tests through JUnit, and inspects the results. */
class ApplicationExtensionTest {
  private static final List<ApplicationCluster> GIVEN = new ArrayList<>();

  @RegisterExtension
  final ApplicationExtension five =
      ApplicationExtension.of(ApplicationTestKit.of(system -> {}).processes(5));

  /**
   * This class is run only by the tests of the enclosing class. Maven skips it, because its name
   * does not end in {@code Test} or {@code IT}.
   */
  static class Story {
    private final List<String> starts = new ArrayList<>();
    final ApplicationTestKit kit =
        ApplicationTestKit.of(system -> starts.add(system.name())).processes(2);

    @ApplicationTest(seeds = 3)
    void that_passes(ApplicationCluster cluster) {
      GIVEN.add(cluster);
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(starts).hasSize(2);
      assertThat(cluster.isRunning("a")).isTrue();
    }

    @ApplicationTest(seeds = 3)
    void that_fails(ApplicationCluster cluster) {
      cluster.crash("b");
      throw new AssertionError("expected failure");
    }

    @ApplicationTest
    void that_leaves_something_wrong(ApplicationCluster cluster) {
      boolean[] wrong = new boolean[1];
      cluster.always("all is well", () -> !wrong[0]);
      wrong[0] = true;
    }
  }

  private static TestExecutionSummary run(String method, String property, String value) {
    return RunByJUnit.run(Story.class, method, property, value, ApplicationCluster.class);
  }

  @BeforeEach
  void nothing_is_given_yet() {
    GIVEN.clear();
  }

  @Test
  void a_plain_test_is_given_the_processes_of_the_registered_kit(ApplicationCluster cluster) {
    assertThat(cluster.names()).containsExactly("a", "b", "c", "d", "e");
  }

  @Test
  void each_seed_gets_a_new_test_instance_and_new_processes_that_are_stopped_afterwards() {
    assertThat(run("that_passes", "raft.seeds", "3").getTestsSucceededCount()).isEqualTo(3);
    assertThat(GIVEN).hasSize(3).doesNotHaveDuplicates();
    assertThat(GIVEN).noneMatch(cluster -> cluster.isRunning("a"));
  }

  @Test
  void a_failure_reports_its_seed_replay_command_and_picture() throws IOException {
    TestExecutionSummary summary = run("that_fails", "raft.seed", "17");
    assertThat(summary.getTestsFailedCount()).isEqualTo(1);
    Throwable failure = summary.getFailures().get(0).getException();
    assertThat(failure).hasMessage("expected failure");
    assertThat(failure.getSuppressed()[0])
        .hasMessageContaining("seed 17")
        .hasMessageContaining(
            "mvn test -Dtest='ApplicationExtensionTest$Story#that_fails' -Draft.seed=17")
        .hasMessageContaining("picture: ");
    assertThat(Files.readString(Pictures.file("Story-that_fails-17")))
        .contains("expected failure", "is killed", "-Draft.seed=17");
  }

  @Test
  void invariants_are_checked_again_after_the_test_method() {
    Throwable failure =
        run("that_leaves_something_wrong", "raft.seeds", "1").getFailures().get(0).getException();
    assertThat(failure).isInstanceOf(InvariantViolation.class).hasMessageContaining("all is well");
    assertThat(failure.getSuppressed()[0]).hasMessageContaining("picture: ");
  }

  @Test
  void a_class_without_a_kit_is_rejected_with_instructions() {
    assertThatThrownBy(() -> DeclaredKit.ofApplicationTest(List.of(this)))
        .isInstanceOf(ExtensionConfigurationException.class)
        .hasMessageContaining("one field of type ApplicationTestKit")
        .hasMessageContaining("ApplicationExtensionTest has 0");
  }
}
