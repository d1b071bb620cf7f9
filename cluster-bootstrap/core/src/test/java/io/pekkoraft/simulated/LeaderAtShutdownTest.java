package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ManyGroups.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that a process does not lead when its coordinated shutdown ends and its JVM may exit. */
@Tag("slow")
@ExtendWith(QuietLog.class)
class LeaderAtShutdownTest {
  private static final String NO_TERMINATION =
      """
      pekko.coordinated-shutdown.terminate-actor-system = off
      pekko.coordinated-shutdown.run-by-actor-system-terminate = off
      """;

  @Test
  void a_leadership_that_returns_during_the_shutdown_is_handed_over_without_a_termination() {
    try (ManyGroups groups = new ManyGroups(1, NO_TERMINATION, system -> {})) {
      groups.handOver("b", "a");
      groups.handOver("c", "a");
      CoordinatedShutdown shutdown = CoordinatedShutdown.get(groups.cluster.system("a"));
      CompletableFuture<Done> slowTask = new CompletableFuture<>();
      shutdown.addTask(CoordinatedShutdown.PhaseClusterShutdown(), "slow", () -> slowTask);
      var ended =
          groups.cluster.on("a", system -> shutdown.runAll(CoordinatedShutdown.jvmExitReason()));
      groups.cluster.elapse(Duration.ofSeconds(1));
      assertThat(groups.ledBy("a")).as("after the first handover").isEmpty();

      groups.handOver("b", "a");
      groups.handOver("c", "a");
      assertThat(groups.ledBy("a")).hasSize(1);
      groups.cluster.on("a", system -> slowTask.complete(Done.done()));
      groups.cluster.await("the shutdown has ended", LIMIT, ended);
      assertThat(groups.ledBy("a")).as("after the last phase").isEmpty();
    }
  }
}
