package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.downing.actor.Downing;
import io.pekkoraft.downing.actor.StandInClusterNode;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Raft keeps working while the application blocks all shared dispatchers in all three processes.
 */
@ExtendWith(QuietLog.class)
class BusyApplicationTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(4);

  private final List<RaftGroup> members = new ArrayList<>();
  private final List<RaftStructures> structures = new ArrayList<>();
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(this::start)
          .config(
              """
              include classpath("pekko-raft-application.conf")
              pekko.loglevel = OFF
              pekko-raft.downing.mode = grant-only
              """)
          .start();

  private String leader;
  private String follower;

  private void start(ActorSystem<?> system) {
    RaftGroup member = PekkoRaft.get(system).start("shared", new Structures());
    members.add(member);
    structures.add(RaftStructures.of(system, member, TIME_TO_LIVE));
  }

  @BeforeEach
  void awaitLeader() {
    cluster.await("a leader", LIMIT, () -> cluster.names().stream().anyMatch(this::leads));
    leader = cluster.names().stream().filter(this::leads).findFirst().orElseThrow();
    follower = cluster.others(leader).get(0);
  }

  @AfterEach
  void stop() {
    cluster.names().forEach(name -> cluster.machine(name).hangNoMore());
    cluster.close();
  }

  private boolean leads(String name) {
    return members.get(cluster.names().indexOf(name)).leadership() != null;
  }

  private void blockApplication() {
    for (String name : cluster.names()) {
      var system = cluster.system(name).classicSystem();
      List<String> blocked =
          cluster.on(
              name,
              any ->
                  Stream.of(
                          "pekko.actor.default-dispatcher",
                          "pekko.actor.default-blocking-io-dispatcher",
                          "pekko.actor.internal-dispatcher",
                          system
                              .settings()
                              .config()
                              .getString("pekko.remote.artery.advanced.use-dispatcher"),
                          "pekko-raft.listener-dispatcher")
                      .map(alias -> system.dispatchers().lookup(alias).id())
                      .toList());
      cluster.machine(name).hangAny(blocked::contains);
    }
  }

  private <T> T done(Function<RaftStructures, CompletionStage<TypedOutcome<T>>> call) {
    RaftStructures there = structures.get(cluster.names().indexOf(follower));
    CompletionStage<TypedOutcome<T>> stage = cluster.on(follower, system -> call.apply(there));
    TypedOutcome<T> outcome = cluster.await("an answer", LIMIT, stage);
    assertThat(outcome).matches(TypedOutcome::isAnswered);
    return ((TypedOutcome.Answered<T>) outcome).answer();
  }

  @Test
  void a_node_keeps_its_lease_and_the_leader_does_not_change() {
    List<String> addresses =
        cluster.names().stream().map(name -> cluster.machine(name).address().toString()).toList();
    StandInClusterNode node =
        new StandInClusterNode(cluster.system(follower), 1, any -> true, expulsion -> {});
    cluster.machine(follower).run(() -> node.start(addresses, () -> 0));
    cluster.await("the lease", LIMIT, () -> Downing.mayRun(cluster.system(follower)));

    blockApplication();

    cluster.always("the node has its lease", () -> Downing.mayRun(cluster.system(follower)));
    cluster.always("the leader stays", () -> leads(leader));
    cluster.elapse(TIME_TO_LIVE);
  }

  @Test
  void a_lease_is_acquired() {
    blockApplication();

    Lease lease =
        cluster.on(
            follower,
            system -> LeaseProvider.get(system).getLease("report", "pekko-raft.lease", "owner"));
    CompletionStage<Boolean> granted = cluster.on(follower, system -> lease.acquire());

    assertThat(cluster.await("the lease", LIMIT, granted)).isTrue();
  }

  @Test
  void a_lock_is_kept_through_an_election() {
    RaftHolding lock = done(there -> there.lock("jobs").acquire(LIMIT));
    blockApplication();

    cluster.crash(leader);
    cluster.elapse(TIME_TO_LIVE.multipliedBy(2));

    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void a_write_is_retried_at_the_next_leader() {
    done(there -> there.counter("visits").add(1, LIMIT));
    blockApplication();

    cluster.crash(leader);

    long visits = done(there -> there.counter("visits").add(1, LIMIT));
    assertThat(visits).isEqualTo(2);
  }

  @Test
  void writes_succeed_when_the_log_needs_new_segments() {
    blockApplication();

    String value = "x".repeat(30_000); // a log segment holds 64 KiB here
    for (int i = 0; i < 12; i++) {
      done(there -> there.map("big", Codec.text()).put("key", value));
    }
  }
}
