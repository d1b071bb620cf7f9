package io.pekkoraft.testkit;

import static io.pekkoraft.api.RaftStatus.Role.CANDIDATE;
import static io.pekkoraft.api.RaftStatus.Role.FOLLOWER;
import static io.pekkoraft.api.RaftStatus.Role.LEADER;
import static io.pekkoraft.api.RaftStatus.Role.PRE_CANDIDATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A stale pre-vote grant must not start an election that disrupts a live leader (thesis 9.6).
 *
 * <p>A follower times out and asks for pre-votes. A message from the leader arrives before the
 * grant that would complete the majority. That message ends the pre-vote round, so the follower
 * must ignore the remaining grants. {@link StaleGrantEnumerationTest} checks all delivery orders.
 */
@ExtendWith(PictureExtension.class)
class StaleGrantTest {
  private Cluster cluster = Cluster.of(5);
  private String leader = "";
  private String asker = "";
  private List<String> voters = List.of();
  private long term;
  private HardState onDisk = HardState.INITIAL;

  /** Holds the leader's messages until a follower asks for pre-votes, and holds the grants too. */
  @BeforeEach
  void a_follower_times_out_and_three_grants_are_in_flight() {
    cluster = Cluster.of(5);
    leader = cluster.awaitLeader();
    cluster.commit(leader);
    cluster.awaitConverged();
    cluster.holdFrom(Heartbeat.class, leader);
    cluster.holdFrom(AppendEntries.class, leader);
    cluster.hold(PreVoteReply.class);
    cluster.elapse(150);
    cluster.propose(leader);
    List<String> followers = cluster.others(leader);
    cluster.await(
        "a follower starts a pre-vote",
        Cluster.ELECTION_LIMIT,
        () -> followers.stream().anyMatch(name -> cluster.role(name) == PRE_CANDIDATE));
    asker = followers.stream().filter(n -> cluster.role(n) == PRE_CANDIDATE).findFirst().orElse("");
    voters = cluster.others(leader, asker);
    cluster.elapse(3);
    term = cluster.term(asker);
    onDisk = cluster.member(asker).disk().hardState();
    assertThat(grants()).hasSize(3);
  }

  private List<String> grants() {
    List<String> granting = new ArrayList<>();
    cluster.held(PreVoteReply.class).stream()
        .filter(envelope -> envelope.header().to().value().equals(asker))
        .filter(envelope -> ((PreVoteReply) envelope.message()).verdict().granted())
        .forEach(envelope -> granting.add(envelope.header().from().value()));
    return granting;
  }

  private void deliverGrant(int voter) {
    cluster.release(PreVoteReply.class, voters.get(voter), asker);
  }

  private void expectNoElection() {
    assertThat(cluster.role(asker)).isEqualTo(FOLLOWER);
    assertThat(cluster.term(asker)).isEqualTo(term);
    assertThat(cluster.sent(asker, VoteRequest.class)).isEmpty();
    assertThat(cluster.member(asker).disk().hardState()).isEqualTo(onDisk);
  }

  private void staleGrantAfter(Runnable leaderContact) {
    deliverGrant(0);
    assertThat(cluster.role(asker)).isEqualTo(PRE_CANDIDATE); // one short of the quorum
    leaderContact.run();
    assertThat(cluster.role(asker)).isEqualTo(FOLLOWER);
    deliverGrant(1);
    deliverGrant(2);
    expectNoElection();
    cluster.elapse(999); // just under the election timeout
    expectNoElection();
  }

  @Test
  void a_heartbeat_from_the_leader_makes_the_grant_stale() {
    staleGrantAfter(() -> cluster.release(Heartbeat.class, leader, asker));
  }

  @Test
  void an_append_from_the_leader_makes_the_grant_stale() {
    staleGrantAfter(() -> cluster.release(AppendEntries.class, leader, asker));
  }

  @Test
  void a_part_of_the_leaders_snapshot_makes_the_grant_stale() {
    SnapshotDescriptor snapshot =
        new SnapshotDescriptor(
            new LogPosition(term, 100), 1, cluster.simulator().configuration(), "100-1", 64, "0");
    staleGrantAfter(() ->
        cluster.inject(
            leader, asker, new InstallSnapshot(term, snapshot, 0, new Bytes(new byte[32]), 1, 0)));
  }

  @Test
  void without_leader_contact_a_majority_of_grants_starts_an_election() {
    deliverGrant(0);
    assertThat(cluster.role(asker)).isEqualTo(PRE_CANDIDATE);
    deliverGrant(1);
    assertThat(cluster.role(asker)).isEqualTo(CANDIDATE);
    cluster.awaitRole(asker, LEADER, 10);
    assertThat(cluster.term(asker)).isEqualTo(term + 1);
  }
}
