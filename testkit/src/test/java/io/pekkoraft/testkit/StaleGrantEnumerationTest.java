package io.pekkoraft.testkit;

import static io.pekkoraft.api.RaftStatus.Role.FOLLOWER;
import static io.pekkoraft.api.RaftStatus.Role.PRE_CANDIDATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.testkit.junit.RaftTest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/**
 * Checks every delivery order of the race in {@link StaleGrantTest}.
 *
 * <p>A follower has asked for pre-votes. The replies that grant them (the <em>grants</em>) are in
 * flight, and so are some messages from the leader. Any of them may be lost, and a grant may be
 * duplicated or belong to the previous round. The follower may count a grant only if it belongs to
 * the current round and arrives before any message from the leader (thesis 9.6). Each order runs in
 * a new group, and its result is compared with the prediction of {@link #expectsElection}.
 */
@Tag("sweep")
class StaleGrantEnumerationTest {
  private String leader = "";
  private String asker = "";
  private long term;

  /**
   * The grants of the current round, as the steps of a delivery order describe them. A step's first
   * word is its action, such as {@code lose}, and is omitted here.
   */
  private final Set<String> currentGrants = new HashSet<>();

  @RaftTest(members = 5)
  void in_every_order_only_current_grants_that_arrive_before_leader_contact_count(Cluster cluster) {
    check(cluster, race(cluster, 3, 1, Heartbeat.class, AppendEntries.class));
  }

  @RaftTest(members = 5)
  void grants_of_the_previous_round_do_not_make_up_for_lost_grants(Cluster cluster) {
    check(cluster, race(cluster, 2, 2, Heartbeat.class).orLost());
  }

  @RaftTest(members = 5)
  void a_duplicated_grant_counts_once(Cluster cluster) {
    check(cluster, race(cluster, 2, 0, AppendEntries.class).orLost().orDoubled());
  }

  @RaftTest(members = 5)
  void a_snapshot_part_from_the_leader_also_ends_the_round(Cluster cluster) {
    check(
        cluster,
        race(cluster, 2, 0).orLost().orDoubled().with("snapshot", () -> sendSnapshot(cluster)));
  }

  @RaftTest
  void one_current_grant_starts_an_election_in_a_group_of_three(Cluster cluster) {
    check(cluster, race(cluster, 1, 1, Heartbeat.class).orLost().orDoubled());
  }

  @RaftTest
  void each_kind_of_message_from_the_leader_ends_the_round_in_a_group_of_three(Cluster cluster) {
    check(
        cluster,
        race(cluster, 1, 1, Heartbeat.class, AppendEntries.class)
            .orLost()
            .with("snapshot", () -> sendSnapshot(cluster)));
  }

  /** Brings a follower into its second pre-vote round, with the given messages in flight to it. */
  private Orders race(Cluster cluster, int current, int old, Class<?>... fromLeader) {
    leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.awaitConverged();
    asker = cluster.others(leader).get(0);
    term = cluster.term(asker);
    List<String> voters = cluster.others(leader, asker);
    voters.forEach(voter -> cluster.cut(leader, voter));
    cluster.onlyMayWin(asker);
    Hold<PeerMessage> contact = cluster.hold(PeerMessage.class, leader, asker);
    Hold<PreVoteReply> grants = cluster.holdTo(PreVoteReply.class, asker);
    cluster.elapse(150);
    cluster.propose(leader);
    cluster.elapse(10);
    cluster.isolate(leader);
    cluster.await(
        "two rounds of grants",
        Cluster.ELECTION_LIMIT,
        () -> grants.messages().size() == 2 * voters.size());

    Set<Class<?>> wanted = new HashSet<>(List.of(fromLeader));
    for (HeldMessage<PeerMessage> held : contact.messages()) {
      if (!wanted.remove(held.message().getClass())) {
        held.discard();
      }
    }
    assertThat(wanted).isEmpty();
    long oldRound = grants.messages().get(0).message().round();
    for (HeldMessage<PreVoteReply> grant : grants.messages()) {
      assertThat(grant.message().verdict().granted()).isTrue();
      int voter = voters.indexOf(grant.from());
      boolean isOld = grant.message().round() == oldRound;
      if (voter >= (isOld ? old : current)) {
        grant.discard();
      } else if (!isOld) {
        currentGrants.add(
            "PreVoteReply " + grant.from() + "->" + asker + (voter < old ? " #2" : ""));
      }
    }
    assertThat(cluster.role(asker)).isEqualTo(PRE_CANDIDATE);
    return cluster.inEveryOrder(contact, grants);
  }

  private void sendSnapshot(Cluster cluster) {
    var snapshot =
        new SnapshotDescriptor(
            new LogPosition(term, 100), 1, cluster.configuration(), "100-1", 64, "0");
    cluster.inject(
        leader, asker, new InstallSnapshot(term, snapshot, 0, new Bytes(new byte[32]), 1, 0));
  }

  private static boolean isGrant(String step) {
    return step.contains("PreVoteReply");
  }

  /**
   * Predicts whether an election starts. It does if the follower has the pre-votes of a majority
   * before any message from the leader arrives.
   */
  private boolean expectsElection(int size, List<String> arrivals) {
    long granted =
        arrivals.stream()
            .takeWhile(step -> isGrant(step))
            .map(step -> step.substring(step.indexOf(' ') + 1))
            .filter(currentGrants::contains)
            .distinct()
            .count();
    return granted + 1 > size / 2;
  }

  private void check(Cluster cluster, Orders orders) {
    HardState onDisk = cluster.member(asker).disk().hardState();
    List<String> arrivals = orders.run().stream().filter(step -> !step.startsWith("lose")).toList();
    boolean election = expectsElection(cluster.members().size(), arrivals);
    if (!election && !arrivals.stream().allMatch(step -> isGrant(step))) {
      assertThat(cluster.role(asker)).isEqualTo(FOLLOWER);
      cluster.elapse(999 - 10L * arrivals.size()); // just under the election timeout
    }
    assertThat(cluster.term(asker)).isEqualTo(election ? term + 1 : term);
    assertThat(cluster.sent(asker, VoteRequest.class).isEmpty()).isEqualTo(!election);
    assertThat(cluster.member(asker).disk().hardState().equals(onDisk)).isEqualTo(!election);
    cluster.discardHeld();
    cluster.calm();
    cluster.awaitLeader();
  }
}
