package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.singleton.FencingToken;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A restored node runs a singleton with a greater token, and then gives way to the old group. Its
 * process goes on running, and ignores that group's coordinator.
 */
@Tag("slow")
@ExtendWith(QuietLog.class)
class SingletonAfterGivingWayTest {
  private static final Duration LIMIT = Duration.ofSeconds(45);

  private long greatestToken;
  private String lastWriter = "";

  private void main(ActorSystem<?> system) {
    String node = system.settings().config().getString("pekko-raft.node.id");
    RaftSingleton.get(system).init(RaftSingletonActor.of(token -> writer(node, token), "writer"));
  }

  private Behavior<String> writer(String node, FencingToken token) {
    Behavior<String> writes =
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay("write", Duration.ofMillis(300));
          return Behaviors.receiveMessage(write -> {
            if (token.value() < greatestToken) {
              throw new IllegalStateException("the database has seen a greater token");
            }
            greatestToken = token.value();
            lastWriter = node;
            return Behaviors.same();
          });
        });
    return Behaviors.supervise(writes)
        .onFailure(
            SupervisorStrategy.restartWithBackoff(
                Duration.ofMillis(200), Duration.ofMillis(500), 0.2));
  }

  @Test
  void a_successor_in_the_old_group_writes_with_a_token_above_that_of_the_restored_node(
      @TempDir Path files) {
    // The later version makes every leader prefer a as the host.
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(this::main).config("a", "pekko.cluster.app-version = 2").start()) {
      cluster.await("a write", LIMIT, () -> !lastWriter.isEmpty());
      RaftGroup member =
          cluster.on("a", system -> PekkoRaft.get(system).group("coordination").orElseThrow());
      Backup backup = new Backup(cluster, "a", member, files);
      cluster.isolate("a");
      cluster.crash("a");
      cluster.await("b or c writes", LIMIT, () -> !lastWriter.equals("a"));
      backup.restoreWithCheckAt("a", "a");
      cluster.start("a");
      cluster.await("the restored node writes", LIMIT, () -> lastWriter.equals("a"));
      long ofRestored = greatestToken;

      cluster.heal();

      cluster.await("b or c writes again", LIMIT, () -> !lastWriter.equals("a"));
      assertThat(greatestToken).isGreaterThan(ofRestored);
    }
  }

  /** The reverse case: b returns with its old data, and the restored group prefers it as host. */
  @Test
  void a_process_whose_member_was_replaced_by_a_restore_still_runs_the_singleton(
      @TempDir Path files) {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(this::main).config("b", "pekko.cluster.app-version = 2").start()) {
      cluster.await("a write", LIMIT, () -> !lastWriter.isEmpty());
      RaftGroup member =
          cluster.on("a", system -> PekkoRaft.get(system).group("coordination").orElseThrow());
      Backup backup = new Backup(cluster, "a", member, files);
      cluster.names().forEach(cluster::crash);
      backup.restoreAt("a");
      lastWriter = "";
      cluster.start("a");
      cluster.await("the restored node writes", LIMIT, () -> lastWriter.equals("a"));

      cluster.start("b");
      cluster.elapse(Duration.ofSeconds(10));
      cluster.crash("a");
      cluster.start("a");
      lastWriter = "";

      cluster.await("b writes", LIMIT, () -> lastWriter.equals("b"));
    }
  }
}
