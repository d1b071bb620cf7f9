package io.pekkoraft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.StateMachine;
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

/** The JUnit extensions let a strict kit catch up after the test method has returned. */
class LastChecksTest {
  static final class Random implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  /** This class is run only by the tests of the enclosing class. */
  static class Samples {
    final ApplicationTestKit kit = ApplicationTestKit.of(system -> {}).processes(1).strict();

    @RaftTest(stateMachine = Random.class, strict = true)
    void strict(Cluster cluster) {
      lenient(cluster);
    }

    @RaftTest(stateMachine = Random.class)
    void lenient(Cluster cluster) {
      cluster.propose(cluster.awaitLeader(), new byte[1], Duration.ofSeconds(1));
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
  void a_last_command_that_is_not_deterministic_fails_only_a_strict_test() {
    assertThat(failures("strict", Cluster.class)).singleElement().asString().contains("differs");
    assertThat(failures("lenient", Cluster.class)).isEmpty();
  }

  @Test
  void an_error_shortly_after_the_end_fails_a_strict_application() {
    assertThat(failures("late_task", ApplicationCluster.class))
        .singleElement()
        .asString()
        .contains("too late");
  }
}
