package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restarts three processes one by one, while a fourth sends requests to six singletons without
 * retrying.
 */
@Tag("slow")
class RollingUpdateTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final List<String> SINGLETONS = List.of("s1", "s2", "s3", "s4", "s5", "s6");
  private static final String NEW_VERSION = "pekko.cluster.app-version = \"1.10.0\"";

  private final Map<String, List<String>> versionsOfInstances = new TreeMap<>();
  private final Set<String> unhandled = new TreeSet<>();
  private int sent;

  private ActorRef<String> proxy(ActorSystem<?> system, String name) {
    Behavior<String> instance =
        Behaviors.setup(context -> {
          versionsOfInstances
              .computeIfAbsent(name, first -> new ArrayList<>())
              .add(system.settings().config().getString("pekko.cluster.app-version"));
          return Behaviors.receiveMessage(message -> {
            unhandled.remove(message);
            return message.equals("stop") ? Behaviors.stopped() : Behaviors.same();
          });
        });
    return RaftSingleton.get(system)
        .init(RaftSingletonActor.of(instance, name).withStopMessage("stop"));
  }

  private Cancellable keepAsking(ActorSystem<?> system) {
    Duration pace = Duration.ofMillis(10);
    return system
        .scheduler()
        .scheduleAtFixedRate(
            pace,
            pace,
            () -> {
              for (String name : SINGLETONS) {
                String request = name + "/" + sent++;
                unhandled.add(request);
                proxy(system, name).tell(request);
              }
            },
            system.executionContext());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void each_singleton_moves_once_and_no_request_is_lost(long seed) {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system -> SINGLETONS.forEach(name -> proxy(system, name)))
            .processes(4)
            .seed(seed)
            .config(
                "pekko.cluster.app-version = \"1.9.0\", pekko-raft.coordination.rebalance-after ="
                    + " 1s")
            .start()) {
      cluster.await(
          "all singletons run", LIMIT, () -> versionsOfInstances.size() == SINGLETONS.size());
      String added = cluster.names().get(3);
      cluster.crash(added);
      cluster.elapse(Duration.ofSeconds(5));
      versionsOfInstances.clear();
      update(cluster, added);
      Cancellable asking = cluster.on(added, this::keepAsking);
      for (String old : cluster.others(added)) {
        cluster.elapse(Duration.ofSeconds(2));
        cluster.terminate(old);
        cluster.await("the process ends", LIMIT, () -> !cluster.isRunning(old));
        update(cluster, old);
      }
      asking.cancel();
      cluster.elapse(Duration.ofMillis(100)); // too short for rebalancing to begin

      assertThat(sent).isGreaterThan(1000);
      assertThat(unhandled).isEmpty();
      assertThat(versionsOfInstances.values())
          .hasSize(SINGLETONS.size())
          .containsOnly(List.of("1.10.0"));
    }
  }

  @Test
  void a_process_stops_forwarding_messages_before_its_coordinated_shutdown_phase_times_out() {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system -> proxy(system, "s1"))
            .processes(1)
            .config(
                """
                pekko.coordinated-shutdown.phases.cluster-sharding-shutdown-region {
                  timeout = 300ms
                  recover = off
                }
                """)
            .start()) {
      cluster.await("the singleton runs", LIMIT, () -> !versionsOfInstances.isEmpty());
      CompletableFuture<Done> nextPhase = new CompletableFuture<>();
      cluster
          .on("a", system -> CoordinatedShutdown.get(system))
          .addTask(
              CoordinatedShutdown.PhaseClusterLeave(),
              "next",
              () -> {
                nextPhase.complete(Done.done());
                return nextPhase;
              });

      cluster.terminate("a");

      assertThat(nextPhase).isCompleted();
    }
  }

  private static void update(ApplicationCluster cluster, String name) {
    cluster.configure(name, NEW_VERSION);
    cluster.start(name);
  }
}
