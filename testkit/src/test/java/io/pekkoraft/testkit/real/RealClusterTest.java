package io.pekkoraft.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testing.Waiting;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three real members, with Artery TCP, the write-ahead log and real flushes. */
@Tag("slow")
class RealClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofMinutes(1);

  @TempDir Path temp;
  private @Nullable RealCluster cluster;

  private RealCluster start(String overrides) {
    RealCluster started =
        new RealCluster(
            3,
            temp,
            ConfigFactory.parseString(
                "pekko.loglevel = ERROR\npekko.stdout-loglevel = ERROR\n"
                    + "pekko.remote.warn-about-direct-use = off\n"
                    + "pekko-raft.persistence.journal.segment-size = 1 MiB\n"
                    + overrides),
            Numbers::new);
    cluster = started;
    return started;
  }

  @AfterEach
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Remembers the numbers that it was given. */
  private static final class Numbers implements StateMachine {
    final Set<Long> seen = new ConcurrentSkipListSet<>();

    @Override
    public byte[] apply(long index, byte[] command) {
      seen.add(ByteBuffer.wrap(command).getLong());
      return command;
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(seen.size());
      for (long number : seen) {
        data.writeLong(number);
      }
    }

    @Override
    public void restore(InputStream in) throws IOException {
      seen.clear();
      DataInputStream data = new DataInputStream(in);
      for (int left = data.readInt(); left > 0; left--) {
        seen.add(data.readLong());
      }
    }
  }

  private static void await(Callable<Boolean> condition) {
    Waiting.await("the expected state of the group").until(condition);
  }

  /** Repeats the request if an election leaves its outcome unknown. */
  private static void change(RealCluster group, NodeId at, Configuration from, Configuration to) {
    MembershipOutcome outcome =
        Waiting.await("a known outcome of the change")
            .until(
                () ->
                    group
                        .member(at)
                        .changeMembers(from, to, Duration.ofSeconds(20))
                        .toCompletableFuture()
                        .join(),
                one -> !(one instanceof MembershipOutcome.Unknown));
    assertThat(outcome).isInstanceOf(MembershipOutcome.Changed.class);
  }

  private static NodeId awaitLeader(RealCluster cluster) {
    await(() -> cluster.leader() != null);
    NodeId leader = cluster.leader();
    return leader == null ? awaitLeader(cluster) : leader;
  }

  @Test
  void after_two_of_three_members_are_replaced_the_new_membership_survives_a_full_restart() {
    RealCluster group = start("");
    NodeId leader = awaitLeader(group);
    List<Long> numbers = new ArrayList<>(propose(group, leader, 0, 100, 8));
    Configuration before = group.status(leader).configuration();
    List<Member> members = new ArrayList<>(before.members());
    members.removeIf(member -> !member.id().equals(group.ids().get(1)));
    members.add(group.join(temp));
    members.add(group.join(temp));
    change(group, group.ids().get(0), before, new Configuration(members));
    group.stop(group.ids().get(0));
    group.stop(group.ids().get(2));
    List<NodeId> staying = members.stream().map(Member::id).toList();
    numbers.addAll(propose(group, staying.get(1), 100, 200, 8));
    staying.forEach(group::stop);
    staying.forEach(group::start);
    numbers.addAll(propose(group, staying.get(2), 200, 210, 8));
    for (NodeId member : staying) {
      await(() -> ((Numbers) group.stateMachine(member)).seen.containsAll(numbers));
      assertThat(group.status(member).configuration().isSameAs(new Configuration(members)))
          .isTrue();
    }
  }

  @Test
  void a_member_that_is_gone_is_replaced_by_the_standby() {
    RealCluster group = start("pekko-raft.autopilot.replace-after = 5 s\n");
    NodeId leader = awaitLeader(group);
    List<Long> numbers = new ArrayList<>(propose(group, leader, 0, 100, 8));
    Configuration before = group.status(leader).configuration();
    Member standby = group.join(temp);
    change(group, leader, before, before.withLearner(standby));
    NodeId gone = before.others(leader).get(0);
    group.stop(gone);
    await(() -> group.status(standby.id()).configuration().isStayingVoter(standby.id()));
    numbers.addAll(propose(group, standby.id(), 100, 200, 8));
    group.start(gone);
    awaitOnAll(group, numbers);
    Configuration after = group.status(gone).configuration();
    assertThat(after.voters()).hasSize(3).doesNotContain(before.member(gone));
    assertThat(after.learners()).containsExactly(before.member(gone));
  }

  private static byte[] command(long number, int size) {
    return ByteBuffer.allocate(Math.max(8, size)).putLong(number).array();
  }

  /**
   * Proposes numbers through one member, and retries each until it is committed. The commands are
   * idempotent.
   */
  private static List<Long> propose(
      RealCluster cluster, NodeId through, long from, long to, int size) {
    List<Long> acknowledged = new ArrayList<>();
    for (long number = from; number < to; number++) {
      byte[] command = command(number, size);
      Outcome outcome =
          Waiting.await(number + " is committed")
              .until(
                  () ->
                      cluster
                          .member(through)
                          .propose(command.clone(), TIMEOUT)
                          .toCompletableFuture()
                          .join(),
                  answer -> answer instanceof Outcome.Committed);
      assertThat(((Outcome.Committed) outcome).result()).isEqualTo(command(number, size));
      acknowledged.add(number);
    }
    return acknowledged;
  }

  private static void awaitOnAll(RealCluster cluster, List<Long> numbers) {
    for (NodeId id : cluster.ids()) {
      await(() -> ((Numbers) cluster.stateMachine(id)).seen.containsAll(numbers));
    }
  }

  @Test
  void commands_sent_to_any_member_are_applied_by_all() {
    RealCluster three = start("");
    awaitLeader(three);
    List<Long> all = new ArrayList<>();
    for (NodeId id : three.ids()) {
      all.addAll(propose(three, id, all.size(), all.size() + 20, 8));
    }
    awaitOnAll(three, all);
  }

  @Test
  void when_the_leader_is_gone_another_takes_over_and_the_old_one_catches_up() {
    RealCluster three = start("");
    NodeId first = awaitLeader(three);
    List<Long> all = new ArrayList<>(propose(three, first, 0, 50, 8));
    three.stop(first);
    NodeId second = awaitLeader(three);
    assertThat(second).isNotEqualTo(first);
    all.addAll(propose(three, second, 50, 100, 8));
    three.start(first);
    awaitOnAll(three, all);
  }

  @Test
  void a_leader_that_stops_gracefully_hands_over_and_fails_no_request() {
    // The long timeout prevents spurious elections on a busy machine.
    RealCluster three = start("pekko-raft.election-timeout = 1500 ms\n");
    NodeId first = awaitLeader(three);
    propose(three, first, 0, 10, 8);
    RaftGroup leaving = three.member(first);
    List<CompletionStage<Outcome>> outcomes = new ArrayList<>();
    for (long number = 10; number < 100; number++) {
      outcomes.add(leaving.propose(command(number, 8), LONG));
    }
    leaving.stop(LONG).toCompletableFuture().join();
    for (CompletionStage<Outcome> outcome : outcomes) {
      assertThat(outcome.toCompletableFuture().join()).isInstanceOf(Outcome.Committed.class);
    }
    assertThat(leaving.leadership()).isNull();
    assertThat(awaitLeader(three)).isNotEqualTo(first);
  }

  @Test
  void acknowledged_commands_survive_a_full_restart() {
    RealCluster three = start("");
    List<Long> all = propose(three, awaitLeader(three), 0, 100, 8);
    three.ids().forEach(three::stop);
    three.ids().forEach(three::start);
    awaitLeader(three);
    awaitOnAll(three, all);
  }

  @Test
  void a_member_that_missed_compacted_entries_gets_a_snapshot_in_parts() {
    RealCluster three =
        start("pekko-raft.retained-log-bytes = 64 KiB\npekko-raft.snapshot-part-bytes = 1 KiB\n");
    NodeId leader = awaitLeader(three);
    List<Long> all = new ArrayList<>(propose(three, leader, 0, 10, 8));
    NodeId late = three.ids().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    long lastOfLate = three.status(late).lastIndex();
    three.stop(late);
    long number = 10;
    while (three.status(leader).firstIndex() <= lastOfLate + 1) {
      all.addAll(propose(three, leader, number, number + 20, 1000));
      number += 20;
    }
    three.start(late);
    awaitOnAll(three, all);
    await(() -> three.status(late).snapshotIndex() > lastOfLate);
    three.ids().forEach(three::stop);
    three.ids().forEach(three::start);
    awaitOnAll(three, all);
  }
}
