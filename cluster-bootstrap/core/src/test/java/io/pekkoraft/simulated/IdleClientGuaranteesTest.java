package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.MEMBERS;
import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the manual's guarantees for idle remote clients, with and without {@code sleep.clients}.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class IdleClientGuaranteesTest {
  private static final byte[] ADD = Tallies.bytes("add");
  private static final List<String> NEWCOMERS = List.of("d", "e", "f");
  private static final Duration ONE_WAY = Duration.ofMillis(40);
  private static final Duration ONE_AND_A_HALF_ROUND_TRIPS = ONE_WAY.multipliedBy(3);

  private static CompletionStage<ReadOutcome> tightRead(DistantGroup client) {
    return client.read(ADD, ReadConsistency.linearizable(), ONE_AND_A_HALF_ROUND_TRIPS);
  }

  private static boolean isReadyNow(Tallies tallies, DistantGroup client) {
    return tallies.in(
        "d", () -> client.whenReady(Duration.ZERO).handle((done, failure) -> failure == null));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void by_default_the_first_call_after_any_idle_period_needs_no_extra_round_trip(boolean reads) {
    try (Tallies tallies = new Tallies()) {
      tallies.cluster.delay(ClientEnvelope.class, ONE_WAY);
      DistantGroup client = tallies.client();
      tallies.in("d", () -> client.whenReady(PATIENCE));
      List<Integer> failedAfterMillis = new ArrayList<>();

      for (int pause = 1000; pause <= 6000; pause += 50) {
        tallies.cluster.elapse(Duration.ofMillis(pause));
        boolean isServed =
            reads
                ? tallies.in("d", () -> tightRead(client)) instanceof ReadOutcome.Answered
                : isReadyNow(tallies, client);
        if (!isServed) {
          failedAfterMillis.add(pause);
        }
      }

      assertThat(failedAfterMillis).as("pauses after which the call failed").isEmpty();
    }
  }

  @Test
  void by_default_each_of_very_many_idle_clients_polls_every_two_seconds() {
    int count = 3000;
    try (Tallies tallies = new Tallies()) {
      List<DistantGroup> clients = Stream.generate(tallies::client).limit(count).toList();
      tallies.cluster.elapse(Duration.ofSeconds(10));
      tallies.cluster.delay(ClientEnvelope.class, ONE_WAY);
      long[] polls = {0};
      tallies
          .cluster
          .network()
          .onSend(flight -> {
            if (flight.message() instanceof ClientEnvelope envelope
                && envelope.message() instanceof ClientMessage.Look) {
              polls[0]++;
            }
          });
      tallies.cluster.elapse(Duration.ofSeconds(6));
      double secondsBetweenPolls = 6.0 * count * MEMBERS.size() / polls[0];

      var reads =
          tallies.cluster.on(
              "d", system -> clients.stream().map(IdleClientGuaranteesTest::tightRead).toList());
      tallies.cluster.elapse(Duration.ofSeconds(1));

      assertThat(
              reads.stream()
                  .filter(
                      read -> !(read.toCompletableFuture().join() instanceof ReadOutcome.Answered))
                  .count())
          .as("failed reads")
          .isZero();
      assertThat(secondsBetweenPolls).isBetween(1.9, 2.1);
    }
  }

  @Test
  void by_default_a_local_read_takes_one_round_trip_while_the_group_has_no_leader() {
    try (Tallies tallies = new Tallies()) {
      tallies.cluster.delay(ClientEnvelope.class, ONE_WAY);
      DistantGroup client = tallies.client();
      tallies.in("d", () -> client.whenReady(PATIENCE));
      String leader = tallies.leader();
      tallies.cluster.crash(tallies.cluster.others(leader, "d").get(0));
      tallies.cluster.crash(leader);
      tallies.cluster.elapse(Duration.ofSeconds(15));

      assertThat(
              tallies.in(
                  "d", () -> client.read(ADD, ReadConsistency.local(), ONE_AND_A_HALF_ROUND_TRIPS)))
          .isInstanceOf(ReadOutcome.Answered.class);
    }
  }

  @Test
  void a_request_that_times_out_does_not_report_a_missing_leader_if_the_group_is_healthy() {
    try (Tallies tallies = new Tallies()) {
      tallies.cluster.isolate("d");
      DistantGroup client = tallies.client();
      tallies.cluster.elapse(Duration.ofSeconds(5));
      tallies.cluster.heal();
      tallies.cluster.elapse(Duration.ofMinutes(1).plusMillis(10));
      assertThat(client.epoch()).isNotZero();

      ReadOutcome outcome =
          tallies.in(
              "d",
              () -> client.read(ADD, ReadConsistency.notBefore(1_000_000), Duration.ofMillis(20)));

      assertThat(outcome.toString()).doesNotContain("no leader of the group");
    }
  }

  @Test
  void commands_of_replicated_state_are_not_limited_by_total_max_requests() {
    ReplicatedValue<Long, Long> counter =
        Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta);
    String listed = "pekko-raft.node.members = [{id = a, host = a, port = 2551}]\n";
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(
                system -> {
                  if (!system.settings().config().getString("pekko-raft.node.id").isEmpty()) {
                    PekkoRaft.get(system).start(counter);
                  }
                })
            .processes(2)
            .config("include classpath(\"pekko-raft-application.conf\")")
            .config("a", listed)
            .config(
                "b",
                listed
                    + "pekko-raft.node { id = \"\", data-dir = \"\" }\n"
                    + "pekko-raft.total-max-requests = 2")
            .start()) {
      ReplicatedValueRef<Long, Long> handle =
          cluster.on("b", system -> PekkoRaft.get(system).connect(counter));
      List<CompletionStage<Long>> replies = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        replies.add(cluster.on("b", system -> handle.ask(1L)));
      }

      assertThat(replies.stream().map(reply -> cluster.await("its reply", PATIENCE, reply)))
          .containsExactlyInAnyOrder(1L, 2L, 3L);
    }
  }

  /**
   * With {@code sleep.clients} on, idle clients sleep, which means that they poll rarely. If their
   * group moves to other processes, they still find it as long as one of its old processes runs.
   * The manual promises this even if that process's member was stopped or deleted.
   */
  @ParameterizedTest
  @ValueSource(strings = {"run", "stop", "are deleted"})
  void sleeping_clients_follow_a_move_if_the_old_processes_keep_running(String oldMembers) {
    ApplicationTestKit kit =
        ApplicationTestKit.of(
                system -> {
                  if (!system.settings().config().getString("pekko-raft.node.id").isEmpty()) {
                    PekkoRaft.get(system).start("group", new Structures());
                  }
                })
            .processes(7)
            .config("include classpath(\"pekko-raft-application.conf\")")
            .config("pekko-raft.sleep.clients = on")
            .config("g", "pekko-raft.node { id = \"\", data-dir = \"\" }");
    for (String name : MEMBERS) {
      kit = kit.config(name, listed(MEMBERS));
    }
    for (String name : NEWCOMERS) {
      kit = kit.config(name, listed(List.of("a", name)) + "pekko-raft.node.join = true\n");
    }
    try (ApplicationCluster cluster = kit.start()) {
      NEWCOMERS.forEach(cluster::crash);
      leader(cluster);
      Supplier<DistantGroup> open =
          () ->
              cluster.on(
                  "g", system -> DistantGroup.at(system, "group", "pekko://application@a:2551"));
      List<DistantGroup> clients = Stream.generate(open).limit(20).toList();
      cluster.elapse(Duration.ofSeconds(5));
      moveToNewcomers(cluster);
      cluster.elapse(Duration.ofSeconds(5));
      for (String name : MEMBERS) {
        if (!oldMembers.equals("run")) {
          in(cluster, name, () -> member(cluster, name).stop(PATIENCE));
        }
        if (oldMembers.equals("are deleted")) {
          in(cluster, name, () -> PekkoRaft.get(cluster.system(name)).delete("group", PATIENCE));
        }
      }
      cluster.elapse(Duration.ofSeconds(35));
      MEMBERS.forEach(cluster::crash);

      assertThat(in(cluster, "g", () -> clients.get(0).whenReady(PATIENCE))).isEqualTo(Done.done());
    }
  }

  private static void moveToNewcomers(ApplicationCluster cluster) {
    NEWCOMERS.forEach(cluster::start);
    Configuration all;
    do {
      cluster.elapse(Duration.ofSeconds(1));
      all = in(cluster, "a", () -> member(cluster, "a").status()).configuration();
    } while (all.isJoint() || !NEWCOMERS.stream().map(NodeId::of).allMatch(all::isVoter));
    Configuration present = all;
    Configuration wanted =
        all.without(NodeId.of("a")).without(NodeId.of("b")).without(NodeId.of("c"));
    String leader = leader(cluster);
    RaftMember by = member(cluster, leader);
    assertThat(in(cluster, leader, () -> by.changeMembers(present, wanted, PATIENCE)))
        .isInstanceOf(MembershipOutcome.Changed.class);
  }

  /**
   * Two machines vanish without closing their connections, and the third forms a new group alone.
   */
  @Test
  void a_sleeping_client_learns_the_epoch_of_a_sole_survivor_within_30_seconds() {
    try (Tallies tallies = new Tallies(kit -> kit.config("pekko-raft.sleep.clients = on"))) {
      ApplicationCluster cluster = tallies.cluster;
      DistantGroup client = Stream.generate(tallies::client).limit(20).toList().get(0);
      cluster.elapse(Duration.ofSeconds(5));
      cluster.losePower("b");
      cluster.losePower("c");
      cluster.crash("a");
      cluster.machine("a").disk().wipe();
      cluster.configure("a", listed(List.of("a")));
      cluster.start("a");
      long epoch = tallies.member(tallies.leader()).epoch();

      cluster.await("the new epoch", Duration.ofSeconds(31), () -> client.epoch() == epoch);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_client_that_was_ready_is_ready_again_soon_after_its_leader_was_killed(boolean sleeps) {
    try (Tallies tallies = new Tallies(kit -> kit.config("pekko-raft.sleep.clients = " + sleeps))) {
      List<DistantGroup> clients = Stream.generate(tallies::client).limit(20).toList();
      tallies.cluster.elapse(Duration.ofSeconds(10));
      tallies.cluster.crash(tallies.leader());
      tallies.cluster.elapse(Duration.ofMillis(5));
      Duration begin = tallies.cluster.now();

      tallies.in("d", () -> clients.get(0).whenReady(PATIENCE));
      Duration untilReady = tallies.cluster.now().minus(begin);

      assertThat(tallies.in("d", () -> clients.get(0).propose(ADD, Duration.ofMillis(100))))
          .isInstanceOf(Outcome.Committed.class);
      assertThat(untilReady).isLessThan(Duration.ofMillis(1200));
    }
  }

  private static String listed(List<String> names) {
    return names.stream()
        .map("{ id = %1$s, host = %1$s, port = 2551 }"::formatted)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  private static <T> T in(
      ApplicationCluster cluster, String process, Supplier<CompletionStage<T>> request) {
    CompletionStage<T> answer = cluster.on(process, system -> request.get());
    return cluster.await("an answer", PATIENCE.multipliedBy(2), answer);
  }

  private static RaftMember member(ApplicationCluster cluster, String name) {
    return PekkoRaft.get(cluster.system(name)).group("group").orElseThrow();
  }

  private static String leader(ApplicationCluster cluster) {
    Supplier<List<String>> leading =
        () -> MEMBERS.stream().filter(name -> member(cluster, name).leadership() != null).toList();
    cluster.await("a leader", PATIENCE, () -> !leading.get().isEmpty());
    return leading.get().get(0);
  }
}
