package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how node "a" gives up its node lease in the last phases of a coordinated shutdown. The real
 * Raft and downing actors run on virtual time.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class ResignationTest {
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(PekkoRaft::get)
          .config(
              """
              include classpath("pekko-raft-application.conf")
              pekko-raft.downing.mode = grant-only
              """)
          .start();
  private final List<Expulsion> expulsions = new ArrayList<>();
  private final CompletableFuture<Done> hasLeft = new CompletableFuture<>();
  private StandInClusterNode leaver;

  @BeforeEach
  void start() {
    leaver = StandInClusterNode.startOnAll(cluster, expulsions::add).get(0);
    cluster.await(
        "all nodes run",
        Duration.ofSeconds(10),
        () ->
            cluster.names().stream()
                .allMatch(name -> DowningStatus.of(cluster.system(name)).state() == State.RUNNING));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /**
   * Runs the last shutdown phases. The node is isolated before it exits, so that its closed port
   * does not tell the other nodes that it has exited.
   */
  private void leave() {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(cluster.system("a"));
    shutdown.addTask(
        CoordinatedShutdown.PhaseClusterShutdown(),
        "vanish",
        () -> {
          cluster.isolate("a");
          hasLeft.complete(Done.done());
          return hasLeft;
        });
    Optional<String> from = Optional.of(CoordinatedShutdown.PhaseClusterExitingDone());
    var unused = cluster.on("a", system -> shutdown.run(CoordinatedShutdown.unknownReason(), from));
  }

  private void awaitEndWithin(int millis) {
    cluster.await("the node has left", Duration.ofMillis(millis), hasLeft::isDone);
  }

  @Test
  void an_idle_node_leaves_at_once() {
    leave();
    awaitEndWithin(450);
  }

  @Test
  void an_idle_node_waits_through_an_election_until_its_resignation_is_recorded() {
    cluster.names().forEach(cluster::isolate);
    leave();
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(hasLeft).isNotDone();
    cluster.heal();

    awaitEndWithin(3000);
    assertThat(expulsions).containsOnly(new Expulsion(leaver.self(), Expulsion.Cause.LEFT));
  }

  @Test
  void a_node_does_not_wait_for_a_leader_that_has_been_unreachable_for_a_long_time() {
    cluster.isolate("a");
    cluster.elapse(Duration.ofSeconds(5));
    leave();
    awaitEndWithin(700);
  }

  @Test
  void a_node_does_not_wait_for_a_leader_if_all_nodes_shut_down() {
    leaver.prepareForFullShutdown();
    cluster.isolate("a");
    leave();
    awaitEndWithin(700);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_node_that_leaves_while_busy_advises_longer_timeouts_unless_the_whole_cluster_shuts_down(
      boolean isPrepared) {
    DowningLog log = DowningLog.of(cluster.system("a"));
    if (isPrepared) {
      leaver.prepareForFullShutdown();
    }
    cluster.machine("a").run(leaver::leaveBusy);
    leave();
    awaitEndWithin(700);

    assertThat(log.history())
        .filteredOn(change -> change.toString().contains("raise the timeouts"))
        .hasSize(isPrepared ? 0 : 1);
  }
}
