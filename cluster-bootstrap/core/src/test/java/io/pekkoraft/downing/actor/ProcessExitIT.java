package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.testing.Program;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ProcessExitIT {
  @Test
  void a_downed_process_exits_although_its_actor_system_never_ends() {
    Program.Ended ended =
        Program.java(StuckNode.class, "-XX:TieredStopAtLevel=1").run(Duration.ofSeconds(60));

    assertThat(ended.exitCode()).as(ended.output()).isEqualTo(255);
  }

  /** A process that is downed while one of its actors blocks forever. */
  static final class StuckNode {
    private StuckNode() {}

    public static void main(String[] args) throws InterruptedException {
      CountDownLatch blocks = new CountDownLatch(1);
      Behavior<Void> stuck =
          Behaviors.setup(context -> {
            blocks.countDown();
            new CountDownLatch(1).await();
            return Behaviors.empty();
          });
      ActorSystem<Void> system =
          ActorSystem.create(
              stuck,
              "stuck",
              ConfigFactory.parseString(
                  "pekko.coordinated-shutdown.phases.actor-system-terminate.timeout = 1 s"));
      blocks.await();
      new ProcessExit(system).afterTermination();
      CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterDowningReason());
    }
  }
}
