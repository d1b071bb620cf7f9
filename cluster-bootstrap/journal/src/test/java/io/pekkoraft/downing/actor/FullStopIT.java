package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests Pekko's singleton when several nodes of the Cluster shut down at once. */
@Tag("slow")
@Tag("downing")
@Tag("pekko-internals")
class FullStopIT {
  private static final String JOURNAL = "include classpath(\"pekko-raft-journal.conf\")\n";
  private static final String EXITING = "pekko.coordinated-shutdown.phases.cluster-exiting.timeout";

  private final Set<String> written = ConcurrentHashMap.newKeySet();

  @TempDir Path temp;

  /** Persists each command, and persists one last event three seconds after its stop message. */
  private final class Writer extends EventSourcedBehavior<String, String, String> {
    private final TimerScheduler<String> timers;

    Writer(TimerScheduler<String> timers) {
      super(PersistenceId.ofUniqueId("writer"));
      this.timers = timers;
      timers.startSingleTimer("first", Duration.ZERO);
    }

    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public CommandHandler<String, String, String> commandHandler() {
      return (state, command) -> {
        if (command.equals("stop")) {
          timers.startSingleTimer("last", Duration.ofSeconds(3));
        }
        var write = Effect().persist(command).thenRun(() -> written.add(command));
        return command.equals("last") ? write.thenStop() : write;
      };
    }

    @Override
    public EventHandler<String, String> eventHandler() {
      return (state, event) -> event;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 1})
  void a_singleton_can_persist_until_it_has_stopped(int count) {
    int[] all = IntStream.range(0, count).toArray();
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(count, INCLUDE + JOURNAL + nodes.members(all) + EXITING + " = 20 s");
      Behavior<String> writer = Behaviors.withTimers(Writer::new);
      for (int node : all) {
        ClusterSingleton.get(nodes.get(node))
            .init(SingletonActor.of(writer, "writer").withStopMessage("stop"));
      }
      nodes.until("the singleton has written", () -> written.contains("first"));

      nodes.leave(all);

      assertThat(written).containsExactlyInAnyOrder("first", "stop", "last");
    }
  }

  @Test
  void a_singleton_moves_again_if_it_is_handed_over_to_a_node_that_is_shutting_down() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      String endless =
          EXITING + " = 1 h\npekko.cluster.singleton.min-number-of-hand-over-retries = 3600";
      int[] byAge = {0, 3, 1, 2};
      for (int i = 0; i < byAge.length; i++) {
        nodes.start(byAge[i], 0, INCLUDE + endless);
        nodes.untilUp(0, i + 1);
      }
      Set<Integer> hosts = ConcurrentHashMap.newKeySet();
      CompletableFuture<Done> hasMoved = new CompletableFuture<>();
      CompletableFuture<Done> shutsDown = new CompletableFuture<>();
      CoordinatedShutdown.get(nodes.get(3))
          .addTask(
              CoordinatedShutdown.PhaseServiceUnbind(),
              "await the singleton",
              () -> {
                shutsDown.complete(Done.done());
                return hasMoved;
              });
      for (int node : byAge) {
        Behavior<String> job =
            Behaviors.setup(context -> {
              hosts.add(node);
              if (node == 3) {
                hasMoved.complete(Done.done());
              }
              return Behaviors.receiveMessage(stop -> {
                nodes.beginShutdown(3);
                shutsDown.join();
                return Behaviors.stopped();
              });
            });
        ClusterSingleton.get(nodes.get(node))
            .init(SingletonActor.of(job, "job").withStopMessage("stop"));
      }
      nodes.until("the singleton runs", () -> hosts.contains(0));

      nodes.leave(0);

      nodes.until("the singleton has moved twice", () -> hosts.contains(1));
    }
  }

  @Test
  void a_node_prepared_for_a_full_cluster_shutdown_leaves_without_waiting_for_its_singleton() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(1, INCLUDE + nodes.members(0) + EXITING + " = 1 h");
      Cluster cluster = Cluster.get(nodes.get(0));
      cluster.prepareForFullClusterShutdown();
      nodes.until(
          "the node is prepared", () -> !cluster.selfMember().status().equals(MemberStatus.up()));

      nodes.leave(0);
    }
  }
}
