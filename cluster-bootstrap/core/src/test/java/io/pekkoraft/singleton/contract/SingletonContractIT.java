package io.pekkoraft.singleton.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.NodeAgent;
import io.pekkoraft.downing.actor.DowningStatus;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.coordination.lease.LeaseUsageSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import scala.concurrent.duration.FiniteDuration;

/**
 * Checks the behaviour of Pekko's singleton on each {@link Form}. A result is either the same in
 * all forms, or a {@link Difference} that the manual lists.
 *
 * <p>The tests share clusters of three nodes, and each begins by restarting the nodes that have
 * ended. Tests that end the shared clusters, or need others, run last.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SingletonContractIT {
  private static final int LAST = Integer.MAX_VALUE;
  private static final Duration LEASE_IS_OVER = FormCluster.ELECTION_TIMEOUT.plusMillis(500);

  private Path directory;
  private @Nullable SideBySide shared;

  @BeforeAll
  void useDirectory(@TempDir Path temp) {
    directory = temp;
  }

  @AfterAll
  void closeShared() {
    if (shared != null) {
      shared.close();
      shared = null;
    }
  }

  private SideBySide threeNodes() {
    if (shared == null) {
      shared = new SideBySide(directory.resolve(UUID.randomUUID().toString()), 3);
    }
    SideBySide all = shared;
    all.each(FormCluster::complete);
    return all;
  }

  /** Takes the shared clusters for a test after which they are of no use. */
  private SideBySide lastUseOfThreeNodes() {
    SideBySide all = threeNodes();
    shared = null;
    return all;
  }

  @Test
  void all_nodes_reach_one_instance_which_gets_each_message_once_and_in_order() {
    SideBySide all = threeNodes();
    all.each(c -> c.host("one"));
    all.each(c -> c.singleton("one").tell(c.youngest(), numbers(200)));

    all.same("one", "start " + String.join(" ", numbers(200)));
    all.same(
        "a repeated init returns the same proxy",
        c -> c.singleton("one").init(c.oldest()).equals(c.singleton("one").init(c.oldest())),
        true);
    all.differs(
        Difference.PATH,
        c ->
            c.singleton("one")
                .instance()
                .path()
                .toStringWithoutAddress()
                .replaceAll("\\d+", "TOKEN"),
        form ->
            form.isOurs()
                ? "/user/pekko-raft-singleton-host-one/TOKEN/instance"
                : "/system/singletonManagerone/one");
  }

  @Test
  void the_proxy_keeps_the_classic_sender() {
    SideBySide all = threeNodes();
    all.each(c -> c.host("sender"));
    all.each(
        c ->
            Adapter.toClassic(c.singleton("sender").init(c.youngest()))
                .tell("sender?", ((ExtendedActorSystem) c.youngest().classicSystem()).guardian()));

    all.same("sender", "start sender? user");
  }

  @Test
  void a_role_limits_the_hosts_and_the_proxy_buffers_the_latest_messages_until_one_exists() {
    SideBySide all = threeNodes();
    all.each(
        c -> {
          String role =
              Cluster.get(c.youngest()).selfRoles().find(own -> own.startsWith("n")).get();
          for (int size : List.of(0, 2)) {
            Subject subject = c.singleton("buffer" + size);
            subject.configure(settings -> settings.withRole(role).withBufferSize(size));
            subject.tell(c.oldest(), "a", "b", "c");
            assertThat(isAlive(c.oldest(), subject.init(c.oldest()))).isTrue();
            subject.init(c.youngest());
            c.await(
                "the proxy works",
                () -> {
                  if (size == 0 || subject.history().endsWith("c")) {
                    subject.tell(c.oldest(), Subject.PING);
                  }
                  return subject.pings() > 0;
                });
          }
        });

    all.same("buffer0", "start");
    all.same("buffer2", "start b c");
    all.same(
        "the host has the role",
        c -> c.singleton("buffer2").host().address().equals(c.youngest().address()),
        true);
  }

  @Test
  void supervision_applies_and_an_instance_that_has_stopped_stays_away() {
    SideBySide all = threeNodes();
    all.each(
        c -> {
          c.singleton("supervised")
              .describe(
                  behavior ->
                      SingletonActor.of(
                          Behaviors.supervise(behavior)
                              .onFailure(
                                  SupervisorStrategy.restartWithBackoff(
                                      Duration.ofSeconds(1), Duration.ofSeconds(1), 0)),
                          "supervised"));
          c.host("supervised", "failed", "stopped");
          c.singleton("stopped").tell(c.oldest(), "stop", "next");
          c.singleton("failed").tell(c.oldest(), "fail", "next");
          c.singleton("supervised").tell(c.oldest(), "fail", "next");
        });

    all.same("supervised", "start fail start next");
    all.same("failed", "start fail end");
    all.same("stopped", "start stop end");
  }

  @Test
  void the_dispatcher_and_the_mailbox_of_the_props_apply() {
    SideBySide all = threeNodes();
    Props props = DispatcherSelector.blocking().withMailboxFromConfig("two-places");
    all.each(
        c -> {
          c.singleton("props")
              .describe(behavior -> SingletonActor.of(behavior, "props").withProps(props));
          c.singleton("props").tell(c.oldest(), "hold");
        });
    all.same("props", "start hold");
    all.each(
        c -> {
          List.of("a", "blocking?", "overflow").forEach(c.singleton("props").instance()::tell);
          c.singleton("props").release();
        });
    all.same("props", "start hold a blocking? true");
    all.each(c -> c.singleton("props").tell(c.oldest(), "b"));

    all.same("props", "start hold a blocking? true b");
    // The proxies of Pekko look for the instance, so they would have used places in its mailbox.
    all.each(c -> c.running().forEach(c.singleton("props")::init));
  }

  @Test
  void only_ours_refuses_a_second_role_and_a_long_name() {
    SideBySide all = threeNodes();
    all.each(c -> c.host("twice"));

    all.differs(Difference.SECOND_ROLE, c -> refusesWithRole(c, "twice"), Form::isOurs);
    all.differs(Difference.LONG_NAME, c -> refusesWithRole(c, "n".repeat(201)), Form::isOurs);
    all.same("200 characters are refused", c -> refusesWithRole(c, "n".repeat(200)), false);
  }

  @Test
  void at_a_shutdown_the_instance_finishes_its_messages_before_its_successor_starts() {
    SideBySide all = threeNodes();
    all.each(
        c -> {
          c.singleton("plain").describe(behavior -> SingletonActor.of(behavior, "plain"));
          Subject counter = c.singleton("counter");
          counter.describe(
              any ->
                  SingletonActor.of(
                      new PersistentCounter(directory + "/" + c.form(), counter), "counter"));
          counter.init(c.oldest());
          c.host("orderly", "plain", "idle");
          c.await("the counter has started", () -> !counter.history().isEmpty());
          c.running().forEach(counter::init);
          c.singleton("orderly").tell(c.oldest(), "hold", "a");
          c.singleton("plain").tell(c.oldest(), "hold", "a");
          counter.tell(c.oldest(), numbers(25));
          c.await("the counter is busy", () -> counter.history().endsWith("busy"));
          ActorRef<String> idle = c.singleton("idle").init(c.oldest());
          inPhase(
              c.oldest(),
              CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
              () -> idle.tell("from-entity"));
          inPhase(
              c.oldest(),
              CoordinatedShutdown.PhaseClusterExiting(),
              () -> {
                c.singleton("orderly").release();
                c.singleton("plain").release();
              });
          c.shutDown(c.oldest());
        });

    all.same("orderly", "start hold a stop end start");
    all.same("plain", "start hold a end start");
    all.same("counter", "recovered-0 busy recovered-25");
    all.differs(
        Difference.BEFORE_SHARDS,
        c -> c.singleton("idle").history(),
        form ->
            form.isOurs()
                ? "start stop end start from-entity"
                : "start from-entity stop end start");
  }

  @Test
  void an_instance_on_a_leaving_node_has_seven_seconds_to_stop() {
    SideBySide all = threeNodes();
    all.each(
        c -> {
          Subject slow = c.singleton("slow");
          // Only the first instance is slow.
          slow.describe(
              behavior ->
                  SingletonActor.of(behavior, "slow")
                      .withStopMessage(slow.instances() == 0 ? "stop-in-7s" : "stop"));
          c.host("slow");
          ActorSystem<Void> host = c.oldest();
          Cluster.get(host).leave(host.address());
          c.awaitEnd(host);
        });

    all.same("slow", "start stop-in-7s stop end start");
  }

  @Test
  void an_instance_stops_when_its_node_is_downed() {
    SideBySide all = threeNodes();
    all.each(
        c -> {
          c.host("downed");
          ActorSystem<Void> host = c.oldest();
          Cluster.get(host).down(host.address());
          c.awaitEnd(host);
        });

    all.same("downed", "start stop end start");
  }

  @Test
  void a_successor_takes_over_after_a_crash_and_the_restarted_node_reaches_it() {
    SideBySide all = threeNodes();
    all.each(
        c -> {
          c.host("crash");
          c.crash(c.oldest());
          c.complete();
          c.await("a successor starts", () -> c.singleton("crash").instances() == 2);
          c.await(
              "the restarted node reaches it",
              () -> {
                c.singleton("crash").tell(c.youngest(), Subject.PING);
                return c.singleton("crash").pings() > 3;
              });
        });

    all.same("instances", c -> c.singleton("crash").instances(), 2);
  }

  @Test
  void only_ours_leaves_a_host_that_is_cut_off_for_a_few_seconds() {
    SideBySide all = threeNodes();
    all.each(c -> c.host("cut"));
    all.each(c -> c.link(c.oldest(), false));
    try {
      all.differs(
          Difference.SILENT_HOST,
          c -> c.singleton("cut").instances(),
          form -> form.isOurs() ? 2 : 1);
    } finally {
      all.each(c -> c.link(c.oldest(), true));
    }
    all.each(FormCluster::complete);

    all.differs(
        Difference.SILENT_HOST,
        c -> c.singleton("cut").history(),
        form -> form.isOurs() ? "start start end" : "start");
  }

  @Test
  void a_pause_without_a_leader_loses_no_message_and_respects_cancel_and_unwatch() {
    SideBySide all = threeNodes();
    all.each(c -> c.host("paused"));
    all.each(c -> c.singleton("paused").tell(c.oldest(), "hold-and-arm"));
    all.same("paused", "start hold-and-arm");
    all.each(c -> c.running().forEach(node -> c.link(node, false)));
    try {
      all.each(
          c -> {
            Subject paused = c.singleton("paused");
            paused.instance().tell("disarm");
            if (c.form() == Form.PEKKO_WITH_OUR_DOWNING) {
              c.await(
                  "the node pauses",
                  () -> DowningStatus.of(c.oldest()).state() != NodeAgent.State.RUNNING);
            }
            Waiting.letPass(c.form().isOurs() ? LEASE_IS_OVER : Duration.ZERO);
          });
      all.each(
          c -> {
            c.singleton("paused").release();
            c.singleton("paused")
                .tell(c.oldest(), Collections.nCopies(5000, Subject.PING).toArray(String[]::new));
          });
      all.differs(
          Difference.NO_LEADER,
          c -> c.singleton("paused").pings() - 3,
          form -> form == Form.PEKKO_WITH_RESOLVER ? 5000 : 0);
    } finally {
      all.each(c -> c.running().forEach(node -> c.link(node, true)));
    }

    all.same("handled messages", c -> c.singleton("paused").pings() - 3, 5000);
    all.same("paused", "start hold-and-arm disarm");
  }

  @Test
  @Order(LAST - 2)
  void without_a_majority_ours_gets_no_stop_message() {
    try (SideBySide all = lastUseOfThreeNodes()) {
      all.each(
          c -> {
            c.host("last");
            List<ActorSystem<Void>> others = c.running().subList(1, 3);
            others.forEach(c::beginShutdown);
            others.forEach(c::awaitEnd);
            Waiting.letPass(LEASE_IS_OVER);
            c.shutDown(c.oldest());
          });

      all.differs(
          Difference.LAST_NODE,
          c -> c.singleton("last").history(),
          form -> form.isOurs() ? "start end" : "start stop end");
    }
  }

  @Test
  @Order(LAST - 1)
  void no_successor_starts_once_the_cluster_prepares_for_a_full_shutdown(@TempDir Path temp) {
    try (SideBySide all = new SideBySide(temp, 3)) {
      all.each(
          c -> {
            c.complete();
            c.host("prepared");
            Cluster.get(c.oldest()).prepareForFullClusterShutdown();
            c.await(
                "all nodes are prepared",
                () ->
                    c.running().stream()
                        .allMatch(
                            node ->
                                Cluster.get(node)
                                    .selfMember()
                                    .status()
                                    .equals(MemberStatus.shutDown())));
            c.shutDown(c.oldest());
          });

      all.same("instances", c -> c.singleton("prepared").instances(), 1);
    }
  }

  @Test
  @Order(LAST)
  void ours_is_placed_by_the_group_and_pekkos_by_the_cluster(@TempDir Path temp) {
    try (SideBySide all = new SideBySide(temp, 1)) {
      all.each(
          c -> {
            c.singleton("first");
            c.singleton("second");
            c.start(0, "pekko-raft.coordination.rebalance-after = 2 s");
          });
      Function<FormCluster, Integer> starts =
          c -> c.singleton("first").instances() + c.singleton("second").instances();
      all.differs(Difference.PLACEMENT, starts, form -> form.isOurs() ? 2 : 0);

      all.each(
          c -> {
            c.join(c.oldest());
            c.start(1, "");
            c.join(c.youngest());
          });
      Waiting.letPass(Duration.ofSeconds(3)); // This is longer than rebalance-after.
      all.differs(Difference.JOIN, starts, form -> form == Form.RAFT_SINGLETON ? 3 : 2);

      all.each(c -> c.singleton("young").init(c.youngest()));
      all.differs(
          Difference.PLACEMENT,
          c -> c.singleton("young").instances(),
          form -> form.isOurs() ? 1 : 0);

      LeaseUsageSettings lease =
          new LeaseUsageSettings("refused-lease", FiniteDuration.apply(1, TimeUnit.SECONDS));
      all.each(
          c -> {
            c.singleton("leased").configure(settings -> settings.withLeaseSettings(lease));
            c.singleton("leased").init(c.oldest());
          });
      all.differs(
          Difference.LEASE, c -> c.singleton("leased").instances(), form -> form.isOurs() ? 1 : 0);
    }
  }

  @Test
  @Order(LAST)
  void ours_has_one_instance_in_all_data_centers(@TempDir Path temp) {
    try (SideBySide all = new SideBySide(temp, 1)) {
      all.each(
          c -> {
            c.complete();
            c.host("centers");
            // Our downing serves only one data center.
            if (c.form() != Form.PEKKO_WITH_OUR_DOWNING) {
              c.start(1, "pekko.cluster.multi-data-center.self-data-center = east");
              c.join(c.youngest());
            }
            c.singleton("centers").tell(c.youngest(), "a");
          });

      all.differs(
          Difference.DATA_CENTERS,
          c -> c.singleton("centers").history(),
          form -> form == Form.PEKKO_WITH_RESOLVER ? "start start a" : "start a");
    }
  }

  @Test
  @Order(LAST)
  void the_instance_of_a_single_node_gets_its_stop_message(@TempDir Path temp) {
    Map<Form, ActorRef<String>> proxies = new ConcurrentHashMap<>();
    try (SideBySide all = new SideBySide(temp, 1)) {
      all.each(
          c -> {
            c.start(0, "pekko.coordinated-shutdown.terminate-actor-system = off");
            c.join(c.oldest());
            c.host("single");
            proxies.put(c.form(), c.singleton("single").init(c.oldest()));
            c.singleton("single")
                .tell(c.oldest(), Collections.nCopies(50_000, Subject.PING).toArray(String[]::new));
            c.beginShutdown(c.oldest());
            c.await("the node is removed", Cluster.get(c.oldest())::isTerminated);
          });

      all.same("single", "start stop end");
      all.same("handled messages", c -> c.singleton("single").pings() - 1, 50_000);
      all.differs(
          Difference.REMOVAL,
          c -> isAlive(c.oldest(), Objects.requireNonNull(proxies.get(c.form()))),
          Form::isOurs);
    }
  }

  private static String[] numbers(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
  }

  /** Returns only after the actor has handled its earlier messages. */
  private static boolean isAlive(ActorSystem<?> system, ActorRef<String> actor) {
    return system
        .classicSystem()
        .actorSelection(actor.path())
        .resolveOne(SideBySide.PATIENCE)
        .handle((found, failure) -> failure == null)
        .toCompletableFuture()
        .join();
  }

  private static boolean refusesWithRole(FormCluster cluster, String name) {
    ClusterSingletonSettings settings =
        ClusterSingletonSettings.create(cluster.oldest()).withRole("nobody");
    try {
      cluster
          .form()
          .init(
              cluster.oldest(),
              SingletonActor.of(Behaviors.<String>empty(), name).withSettings(settings));
      return false;
    } catch (IllegalArgumentException refused) {
      return true;
    }
  }

  private static void inPhase(ActorSystem<?> system, String phase, Runnable task) {
    CoordinatedShutdown.get(system)
        .addTask(
            phase,
            "test",
            () -> {
              task.run();
              return CompletableFuture.completedFuture(Done.done());
            });
  }
}
