package io.pekkoraft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RunByJUnit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The JUnit extensions let the kit catch up after the test method has returned. */
class LastChecksTest {
  static class Random implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  static final class Careless extends Random {
    @Override
    public byte[] apply(long index, byte[] command) {
      ApplicationErrors.report("a listener threw", new ArithmeticException());
      return command;
    }
  }

  /** This class is run only by the tests of the enclosing class. */
  static class Samples {
    final ApplicationTestKit kit = ApplicationTestKit.of(system -> {}).processes(1);

    @RaftTest(stateMachine = Random.class)
    void last_command(Cluster cluster) {
      cluster.propose(cluster.awaitLeader(), new byte[1], Duration.ofSeconds(1));
    }

    @RaftTest(stateMachine = Careless.class)
    void error(Cluster cluster) {
      last_command(cluster);
    }

    @RaftTest(stateMachine = Careless.class, strict = false)
    void lenient_error(Cluster cluster) {
      error(cluster);
    }

    @ApplicationTest
    void late_task(ApplicationCluster cluster) {
      Runnable task =
          () -> {
            throw new IllegalStateException("too late");
          };
      Duration soon = Duration.ofMillis(100);
      cluster.on(
          "a", system -> system.scheduler().scheduleOnce(soon, task, system.executionContext()));
    }
  }

  private static List<String> failures(String test, Class<?> cluster) {
    return RunByJUnit.run(Samples.class, test, "raft.seed", "1", cluster).getFailures().stream()
        .map(failure -> failure.getException().toString())
        .toList();
  }

  @Test
  void a_last_command_that_is_not_deterministic_fails_the_test() {
    assertThat(failures("last_command", Cluster.class))
        .singleElement()
        .asString()
        .contains("differs");
  }

  @Test
  void an_error_fails_the_test_unless_the_annotation_says_otherwise() {
    assertThat(failures("error", Cluster.class)).singleElement().asString().contains("listener");
    assertThat(failures("lenient_error", Cluster.class)).isEmpty();
  }

  @Test
  void an_error_shortly_after_the_end_fails_an_application() {
    assertThat(failures("late_task", ApplicationCluster.class))
        .singleElement()
        .asString()
        .contains("too late");
  }
}
