package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.Expulsion.Cause;
import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.metrics.RaftMetrics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.RARP;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

/**
 * Tests the downing provider with Pekko's own Cluster, Sharding and singleton. In every test, an
 * entity or singleton must never run on two nodes at once.
 */
@Tag("downing")
class DowningIT {
  private static final String SHARDING_PHASE =
      "pekko.coordinated-shutdown.phases.cluster-sharding-shutdown-region";

  @TempDir Path temp;

  @Test
  @Tag("slow")
  @Tag("pekko-internals")
  void the_others_take_over_after_an_isolated_node_is_stopped_and_expelled() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      // Pekko's failure detector never fires here, so only the expulsion can remove the node.
      nodes.startAll(3, INCLUDE + "pekko.cluster.failure-detector.acceptable-heartbeat-pause = 1h");
      nodes.untilIs(State.RUNNING, 0, 1, 2);

      SimpleMeterRegistry meters = new SimpleMeterRegistry();
      RaftMetrics.bind(nodes.get(1), meters);

      nodes.link(false, 0, 1, 2);
      nodes.untilUp(1, 2);
      nodes.untilAllAnswer(1);

      nodes.until("the isolated node runs nothing", () -> !nodes.runsAnything(0));
      assertThat(nodes.status(0).state()).isEqualTo(State.STOPPED);
      assertThat(
              meters
                  .get("pekko.raft.downing.expulsions")
                  .tag("cause", "silent")
                  .functionCounter()
                  .count())
          .isEqualTo(1);
      assertThat(nodes.member(1).why().toCompletableFuture().join().changes())
          .anyMatch(change -> change.what().endsWith("because it stopped renewing its lease"));
    }
  }

  @Test
  @Tag("slow")
  @Tag("pekko-internals")
  void all_actors_stop_gracefully_and_no_node_terminates_when_the_majority_is_lost() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      // Pekko still considers the nodes reachable, as it would if only their Raft members failed.
      nodes.startAll(
          3,
          INCLUDE
              + "pekko-raft.downing { stop-after = 15 s, heal-within = 1m }\n"
              + "pekko.cluster.failure-detector.acceptable-heartbeat-pause = 1h");
      nodes.untilIs(State.RUNNING, 0, 1, 2);
      nodes.untilAllRun();
      nodes.assertThatAllHaveTheirOwnMailboxes();
      nodes.takeStopped();

      nodes.link(false, 0, 1, 2);
      nodes.link(false, 1, 2);
      nodes.untilIs(State.STOPPED, 0, 1, 2);
      nodes.until("nothing runs", () -> IntStream.range(0, 3).noneMatch(nodes::runsAnything));
      nodes.assertThatAllGotTheirStopMessages();
      nodes.link(true, 0, 1, 2);
      nodes.link(true, 1, 2);

      nodes.untilAllAnswer(1);
      nodes.untilIs(State.RUNNING, 0, 1, 2);
    }
  }

  /**
   * {@code Gate.stopWork} stops the actors that depend on the node's lease. This must include a
   * singleton in a handover, although Pekko's singleton manager releases the singleton's lease as
   * soon as the handover begins.
   */
  @Test
  @Tag("slow")
  @Tag("pekko-internals")
  void the_gate_stops_a_singleton_in_a_handover() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(1, INCLUDE + nodes.members(0));
      ActorSystem<?> system = nodes.get(0);
      TestProbe<ActorRef<String>> running = TestProbe.create(system);
      Behavior<String> singleton =
          Behaviors.receive((context, message) -> {
            running.ref().tell(context.getSelf());
            return Behaviors.same();
          });
      ClusterSingleton singletons = ClusterSingleton.get(system);
      singletons.init(SingletonActor.of(singleton, "draining")).tell("who");
      ActorRef<String> draining = running.receiveMessage(Duration.ofMinutes(1));

      Gate gate = Gate.of(system);
      gate.release(new LeasePaths(system).ofManager(draining.path().parent()));
      gate.stopWork(0);

      running.expectTerminated(draining, Duration.ofSeconds(20));
    }
  }

  @Test
  @Tag("slow")
  @Tag("pekko-internals")
  void a_node_that_shuts_down_alone_waits_neither_for_others_nor_for_its_shard_coordinators() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      // With this stop-after setting, the others would wait an hour before they take over a removed
      // node's work. They take over sooner only because the leaving node announces that it has
      // stopped its work.
      nodes.startAll(
          3,
          INCLUDE
              + "pekko-raft.downing.stop-after = 1 h\n"
              + "pekko.coordinated-shutdown.phases.cluster-exiting.timeout = 1 h\n"
              + SHARDING_PHASE
              + ".timeout = 1 h");
      nodes.leave(0);
      nodes.untilAllAnswer(1);
      nodes.until("it is expelled", () -> nodes.incidents(1).expulsions(Cause.LEFT) == 1);
    }
  }

  @Test
  @Tag("slow")
  void a_full_shutdown_keeps_the_majority_until_the_last_entity_has_stopped() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(3, INCLUDE + SHARDING_PHASE + ".timeout = 20 s");
      ActorSystem<?> slowest = nodes.get(0);
      TestProbe<ActorRef<String>> called = TestProbe.create(slowest);
      Behavior<String> slow =
          Behaviors.receive((context, message) -> {
            called.ref().tell(context.getSelf());
            return message.equals("finish") ? Behaviors.stopped() : Behaviors.same();
          });
      EntityTypeKey<String> key = EntityTypeKey.create(String.class, "slow");
      ClusterSharding sharding = ClusterSharding.get(slowest);
      var unused = sharding.init(Entity.of(key, context -> slow).withStopMessage("stop"));
      sharding.entityRefFor(key, "one").tell("start");
      ActorRef<String> entity = called.receiveMessage(Duration.ofMinutes(1));
      TestProbe<Object> leaving = TestProbe.create(slowest);
      Cluster.get(slowest)
          .subscribe(
              Adapter.toClassic(leaving.ref()),
              ClusterEvent.initialStateAsEvents(),
              ClusterEvent.MemberLeft.class,
              ClusterEvent.MemberExited.class);

      nodes.beginShutdown(0);
      called.expectMessage(Duration.ofMinutes(1), entity);
      nodes.beginShutdown(1, 2);

      leaving.expectNoMessage(Duration.ofSeconds(5));
      nodes.untilIs(State.RUNNING, 0, 1, 2);
      entity.tell("finish");
      called.expectMessage(Duration.ofMinutes(1), entity);
      IntStream.range(0, 3).forEach(nodes::untilEnded);
    }
  }

  @Test
  @Tag("extended")
  void a_node_that_stays_cut_off_ends_by_itself() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(3, INCLUDE);
      nodes.untilIs(State.RUNNING, 0, 1, 2);
      nodes.link(false, 0, 1, 2);
      nodes.untilEnded(0);
      assertThat(nodes.status(0).describe()).contains("cut off from most of the Cluster");
      nodes.untilAllAnswer(1);
    }
  }

  @Test
  @Tag("extended")
  void a_node_that_shuts_down_without_a_lease_gives_its_actors_their_stop_messages() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(3, INCLUDE + "pekko-raft.downing.stop-after = 10 m");
      nodes.untilAllRun();
      nodes.takeStopped();
      nodes.link(false, 0, 1, 2);
      nodes.link(false, 1, 2);
      nodes.untilIs(State.PAUSED, 0, 1, 2);
      nodes.leave(0, 1, 2);
      nodes.assertThatAllGotTheirStopMessages();
    }
  }

  @Test
  @Tag("extended")
  void an_expelled_node_terminates_on_reconnecting_and_can_restart_at_the_same_address() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(3, INCLUDE);
      nodes.untilIs(State.RUNNING, 0, 1, 2);
      nodes.link(false, 0, 1, 2);
      nodes.untilUp(1, 2);

      nodes.link(true, 0, 1, 2);
      nodes.untilEnded(0);
      nodes.start(0, 1, INCLUDE);

      nodes.untilUp(1, 3);
      nodes.untilIs(State.RUNNING, 0, 1, 2);
      nodes.untilAllAnswer(0);
    }
  }

  @Test
  @Tag("extended")
  void an_expelled_node_that_all_others_have_quarantined_ends_when_the_cut_heals() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(3, INCLUDE);
      nodes.untilIs(State.RUNNING, 0, 1, 2);
      nodes.link(false, 0, 1, 2);
      Address expelled = nodes.get(0).address();
      nodes.until(
          "both others have quarantined it",
          () -> hasQuarantined(nodes.get(1), expelled) && hasQuarantined(nodes.get(2), expelled));

      nodes.link(true, 0, 1, 2);

      nodes.untilEnded(0);
    }
  }

  private static boolean hasQuarantined(ActorSystem<?> system, Address other) {
    ArteryTransport artery = (ArteryTransport) ((RARP) RARP.apply(system)).provider().transport();
    return artery.association(other).associationState().isQuarantined();
  }

  @Test
  @Tag("extended")
  @Tag("pekko-internals")
  void a_non_voter_is_expelled_after_a_partial_cut_and_another_after_a_quarantine() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(5, INCLUDE + "pekko-raft.lane.enabled = on");
      nodes.untilIs(State.RUNNING, 0, 1, 2, 3, 4);

      nodes.link(false, 3, 0, 1);
      nodes.untilEnded(3);
      Cluster last = Cluster.get(nodes.get(4));
      ((RARP) RARP.apply(nodes.get(2)))
          .provider()
          .quarantine(
              last.selfAddress(), Option.apply(last.selfUniqueAddress().longUid()), "a test");
      nodes.untilEnded(4);

      nodes.untilUp(0, 3);
      nodes.untilAllAnswer(0);
      assertThat(nodes.incidents(0).expulsions(Cause.CUT)).isEqualTo(2);
      assertThat(
              IntStream.range(0, 3)
                  .mapToObj(node -> DowningLog.of(nodes.get(node)))
                  .flatMap(one -> one.history().stream()))
          .anyMatch(change -> change.what().contains(" cannot reach "));
    }
  }

  /**
   * The downed node terminates. Without the quarantine, a shard coordinator would still replicate
   * its state to that node, and wait for an answer that never comes.
   */
  @Test
  @Tag("extended")
  void a_node_that_is_expelled_for_a_cut_is_quarantined_before_it_is_downed() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(3, INCLUDE + "pekko-raft.lane.enabled = on");
      nodes.untilIs(State.RUNNING, 0, 1, 2);

      assertThat(firstQuarantineOrDowningAfterCut(nodes)).isInstanceOf(QuarantinedEvent.class);
    }
  }

  /**
   * Without pekko-raft's direct connections, all messages go through Pekko's remoting. Quarantining
   * an expelled node before it is downed would then keep the node from learning of its expulsion.
   * Pekko quarantines the node anyway when it removes the node. If the node has not learned of its
   * expulsion by then, it terminates by itself.
   */
  @Test
  @Tag("extended")
  void without_direct_connections_an_expelled_node_is_downed_before_it_is_quarantined() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(3, INCLUDE);
      nodes.untilIs(State.RUNNING, 0, 1, 2);

      assertThat(firstQuarantineOrDowningAfterCut(nodes))
          .isInstanceOf(ClusterEvent.MemberDowned.class);

      nodes.until(
          "a node has ended",
          () -> IntStream.of(1, 2).anyMatch(one -> nodes.get(one).whenTerminated().isCompleted()));
      assertThat(nodes.incidents(0).expulsions(Cause.CUT)).isOne();
    }
  }

  private static Object firstQuarantineOrDowningAfterCut(GatedSystems nodes) {
    TestProbe<Object> events = TestProbe.create(nodes.get(0));
    for (int node = 0; node < 3; node++) {
      EventStream stream = nodes.get(node).classicSystem().eventStream();
      stream.subscribe(Adapter.toClassic(events.ref()), QuarantinedEvent.class);
      stream.subscribe(Adapter.toClassic(events.ref()), ClusterEvent.MemberDowned.class);
    }
    nodes.link(false, 2, 1);
    return events.receiveMessage(Duration.ofMinutes(1));
  }

  @Test
  @Tag("extended")
  void the_work_of_a_manually_downed_node_moves_only_after_its_lease_expires() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      // The test cuts only Pekko's remoting, so the node goes on renewing its lease over
      // pekko-raft's direct connections.
      nodes.startAll(3, INCLUDE + "pekko-raft { lane.enabled = on, downing.heal-within = 1h }");
      nodes.untilIs(State.RUNNING, 0, 1, 2);
      nodes.link(false, 0, 1, 2);
      Cluster operator = Cluster.get(nodes.get(1));
      nodes.until("it is unreachable", () -> !operator.state().getUnreachable().isEmpty());

      operator.down(nodes.get(0).address());

      nodes.untilAllAnswer(1);
      nodes.untilEnded(0);
      assertThat(nodes.incidents(1).expulsions(Cause.DOWNED)).isEqualTo(1);
    }
  }

  @Test
  @Tag("extended")
  void a_node_that_forms_a_second_cluster_runs_no_entities_and_terminates() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(3, INCLUDE);

      nodes.start(3, 3, INCLUDE);
      nodes.untilUp(3, 1);
      nodes.ask(3, 0);

      nodes.until("it is refused", () -> nodes.status(3).describe().contains("another Cluster"));
      nodes.untilAllAnswer(0);
      assertThat(nodes.runsAnything(3)).isFalse();
      assertThat(PekkoRaft.get(nodes.get(3)).health().toCompletableFuture().join().ready())
          .isFalse();
      nodes.untilEnded(3);
      nodes.until(
          "the first Cluster has expelled the node of the second",
          () ->
              IntStream.range(0, 3)
                  .anyMatch(node -> nodes.incidents(node).expulsions(Cause.FOREIGN) == 1));
    }
  }

  @Test
  @Tag("extended")
  void a_member_that_does_not_run_our_downing_hands_over_the_leadership() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.start(0, 0, INCLUDE);
      nodes.start(1, 0, INCLUDE);
      nodes.start(
          2,
          2,
          "include classpath(\"pekko-raft-application.conf\")\npekko.cluster.seed-nodes = []");
      var unused = PekkoRaft.get(nodes.get(2)).session();
      nodes.untilIs(State.RUNNING, 0, 1);

      nodes.until(
          "it leads",
          () -> {
            for (int node = 0; node < 2; node++) {
              nodes
                  .member(node)
                  .transferLeadership(NodeId.of("n2"), Duration.ofSeconds(20))
                  .toCompletableFuture()
                  .join();
            }
            return nodes.member(2).leadership() != null;
          });

      nodes.until("it has handed over", () -> nodes.member(2).leadership() == null);
      nodes.untilAllAnswer(0);
    }
  }

  @Test
  @Tag("extended")
  void remembered_entities_restart_on_other_nodes_when_the_majority_returns() {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(
          3,
          INCLUDE
              + "include classpath(\"pekko-raft-journal.conf\")\n"
              + "pekko.cluster.sharding.remember-entities-store = eventsourced\n"
              + "pekko.cluster.sharding.remember-entities = on");
      nodes.untilAllRun();
      nodes.link(false, 0, 1, 2);
      nodes.link(false, 1, 2);
      nodes.until("nothing runs", () -> IntStream.range(0, 3).noneMatch(nodes::runsAnything));

      nodes.link(true, 1, 2);

      nodes.untilAllRun();
      assertThat(nodes.runsAnything(0)).isFalse();
    }
  }

  /** Follows the migration steps in {@code docs/cluster.md}. */
  @Test
  @Tag("extended")
  void a_running_cluster_switches_from_the_split_brain_resolver() {
    // The migration requires a pause longer than down-removal-margin between two restarts. The test
    // shortens that margin from 20 s to avoid the wait.
    String resolver =
        "pekko.cluster.downing-provider-class ="
            + " org.apache.pekko.cluster.sbr.SplitBrainResolverProvider\n"
            + "pekko.cluster.down-removal-margin = 1ms\n";
    List<String> steps =
        List.of(
            "include classpath(\"pekko-raft-application.conf\")\n"
                + "pekko-raft.downing.mode = grant-only\n"
                + resolver,
            INCLUDE + resolver,
            INCLUDE + "pekko.cluster.configuration-compatibility-check.enforce-on-join = off");
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(3, resolver);
      for (String step : steps) {
        for (int node = 2; node >= 0; node--) {
          int other = (node + 1) % 3;
          nodes.leave(node);
          nodes.start(node, other, step);
          nodes.untilUp(node, 3);
          nodes.untilAllAnswer(node);
        }
      }
      nodes.untilIs(State.RUNNING, 0, 1, 2);

      nodes.link(false, 2, 0, 1);

      nodes.untilAllAnswer(0);
      assertThat(nodes.incidents(0).expulsions(Cause.SILENT)).isEqualTo(1);
    }
  }
}
