package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.MEMBERS;
import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests idle ("resting") remote clients together with sessions, locks, membership changes and
 * credits. Credits limit the number of pending requests: each request takes one from a pool that
 * all clients in a process share.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class IdleClientScenariosTest {
  private static final byte[] COMMAND = {1};
  private static final List<String> NEWCOMERS = List.of("d", "e", "f");

  /**
   * With this many idle clients and {@code sleep.clients} on, each client would poll only every 30
   * s.
   */
  private static final int MANY = 20;

  /**
   * A state machine with one seat. The session that sent the last command owns the seat, until that
   * session ends.
   */
  private static final class Seat implements StateMachine {
    private long owner;

    @Override
    public byte[] apply(long index, byte[] command) {
      return command;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      owner = context.session();
      return command;
    }

    @Override
    public void sessionEnded(CommandContext context, long session) {
      owner = owner == session ? 0 : owner;
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeLong(owner);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      owner = new DataInputStream(in).readLong();
    }
  }

  /** The members are a, b and c, and the last process has only clients. */
  private static ApplicationTestKit kit(int processes, Supplier<StateMachine> machines) {
    ApplicationTestKit kit =
        ApplicationTestKit.of(
                system -> {
                  if (!system.settings().config().getString("pekko-raft.node.id").isEmpty()) {
                    PekkoRaft.get(system).start("group", machines.get());
                  }
                })
            .processes(processes)
            .config("include classpath(\"pekko-raft-application.conf\")")
            .config(
                String.valueOf((char) ('a' + processes - 1)),
                "pekko-raft.node { id = \"\", data-dir = \"\" }\n"
                    + "pekko-raft { max-requests = 10, total-max-requests = 12 }");
    for (String member : MEMBERS) {
      kit = kit.config(member, listed(MEMBERS));
    }
    return kit;
  }

  private static String listed(List<String> names) {
    return names.stream()
        .map("{ id = %1$s, host = %1$s, port = 2551 }"::formatted)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  private static DistantGroup client(ApplicationCluster cluster, String process) {
    return cluster.on(
        process, system -> DistantGroup.at(system, "group", "pekko://application@a:2551"));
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

  @Test
  void the_session_of_an_idle_client_keeps_its_resources() {
    Seat ofA = new Seat();
    var machines =
        Stream.<StateMachine>concat(Stream.of(ofA), Stream.generate(Seat::new)).iterator();
    try (ApplicationCluster cluster = kit(4, machines::next).start()) {
      DistantGroup client = client(cluster, "d");
      in(cluster, "d", () -> client.propose(COMMAND, PATIENCE));
      cluster.elapse(Duration.ofSeconds(5));
      long owner = ofA.owner;
      assertThat(owner).isNotZero();

      cluster.elapse(Duration.ofMinutes(2));

      assertThat(ofA.owner).as("the session that owns the seat").isEqualTo(owner);
    }
  }

  /**
   * The processes that the group has left either terminate, or keep running after their members are
   * deleted.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void many_idle_clients_follow_the_group_when_it_moves_to_other_processes(boolean oldOnesEnd) {
    ApplicationTestKit kit = kit(7, Seat::new);
    for (String name : NEWCOMERS) {
      kit = kit.config(name, listed(List.of("a", name)) + "pekko-raft.node.join = true\n");
    }
    try (ApplicationCluster cluster = kit.start()) {
      NEWCOMERS.forEach(cluster::crash);
      leader(cluster);
      List<DistantGroup> clients = Stream.generate(() -> client(cluster, "g")).limit(MANY).toList();
      cluster.elapse(Duration.ofSeconds(5));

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
      assertThat(
              in(
                  cluster,
                  leader,
                  () -> member(cluster, leader).changeMembers(present, wanted, PATIENCE)))
          .isInstanceOf(MembershipOutcome.Changed.class);
      cluster.elapse(Duration.ofSeconds(10));
      if (oldOnesEnd) {
        MEMBERS.forEach(cluster::crash);
      } else {
        for (String name : MEMBERS) {
          in(cluster, name, () -> member(cluster, name).stop(PATIENCE));
          in(cluster, name, () -> PekkoRaft.get(cluster.system(name)).delete("group", PATIENCE));
        }
      }
      cluster.elapse(Duration.ofMinutes(1));

      assertThat(in(cluster, "g", () -> clients.get(0).propose(COMMAND, PATIENCE)))
          .isInstanceOf(Outcome.Committed.class);
    }
  }

  /**
   * The lock holder's own reads stay below {@code max-requests}, and the group is healthy. So only
   * a lack of credits could stop the renewal of the lock.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void a_lock_is_kept_while_another_client_uses_up_the_credits(int readsOfOther) {
    try (ApplicationCluster cluster = kit(4, Structures::new).start()) {
      DistantGroup client = client(cluster, "d");
      RaftHolding holding = acquire(cluster, client);

      startWaitingReads(cluster, client(cluster, "d"), readsOfOther);
      startWaitingReads(cluster, client, 6);
      cluster.elapse(Duration.ofSeconds(10));

      assertThat(holding.isHeld()).as("the lock is held").isTrue();
    }
  }

  @Test
  void a_lock_passes_to_the_next_holder_without_overlap_when_its_client_is_closed() {
    try (ApplicationCluster cluster = kit(4, Structures::new).start()) {
      DistantGroup closed = client(cluster, "d");
      RaftHolding first = acquire(cluster, closed);

      cluster.machine("d").run(closed::close);
      RaftHolding second = acquire(cluster, client(cluster, "d"));

      assertThat(cluster.<List<Boolean>>on("d", system -> List.of(first.isHeld(), second.isHeld())))
          .containsExactly(false, true);
    }
  }

  private static RaftHolding acquire(ApplicationCluster cluster, DistantGroup client) {
    RaftStructures structures =
        cluster.on("d", system -> RaftStructures.of(system, client, Duration.ofSeconds(3)));
    return in(cluster, "d", () -> structures.lock("lock").acquire(PATIENCE)).answer();
  }

  private static void startWaitingReads(ApplicationCluster cluster, DistantGroup by, int count) {
    for (int i = 0; i < count; i++) {
      var unused =
          cluster.on(
              "d", system -> by.read(COMMAND, ReadConsistency.notBefore(1_000_000), PATIENCE));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_client_sends_through_a_follower_at_once_if_the_leader_has_long_been_unreachable(
      boolean sleeps) {
    ApplicationTestKit kit = kit(4, Seat::new).config("pekko-raft.sleep.clients = " + sleeps);
    try (ApplicationCluster cluster = kit.start()) {
      String leader = leader(cluster);
      DistantGroup client = Stream.generate(() -> client(cluster, "d")).limit(MANY).toList().get(0);
      cluster.elapse(Duration.ofSeconds(5));
      cluster.cut("d", leader);
      cluster.elapse(Duration.ofMinutes(2));

      assertThat(in(cluster, "d", () -> client.propose(COMMAND, Duration.ofSeconds(1))))
          .isInstanceOf(Outcome.Committed.class);
    }
  }

  @Test
  void an_idle_client_reports_that_it_is_ready_without_waiting_for_the_slow_network() {
    try (ApplicationCluster cluster = kit(4, Seat::new).start()) {
      cluster.delay(ClientEnvelope.class, Duration.ofMillis(40));
      List<DistantGroup> clients = Stream.generate(() -> client(cluster, "d")).limit(MANY).toList();
      in(cluster, "d", () -> clients.get(0).whenReady(PATIENCE));
      cluster.elapse(Duration.ofSeconds(10));

      in(cluster, "d", () -> clients.get(0).whenReady(Duration.ZERO));
    }
  }
}
