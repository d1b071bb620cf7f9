package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.testkit.engine.SkipOperation;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A forwarded request takes effect at most once, even if the leader changes. */
class ForwardedOnceTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Cluster cluster = Cluster.of(3);

  /**
   * A follower's state machine throws at a command, so the follower fetches a snapshot that is
   * ahead of its log. That snapshot includes a request that the follower has forwarded. The
   * request's entry arrives after the snapshot, and the leader's reply is lost.
   */
  @Test
  void a_request_that_a_fetched_snapshot_includes_is_not_proposed_again() {
    String leader = cluster.awaitLeader();
    String member = cluster.others(leader).get(0);
    Hold<HeartbeatReply> heartbeatReplies = cluster.hold(HeartbeatReply.class, member, leader);
    Operation poison = cluster.propose(leader);
    cluster.simulator().poison().add(poison.id(), cluster.member(member));
    cluster.await(
        "the follower stops applying", TIMEOUT, () -> cluster.status(member).stopped() != null);

    Hold<AppendEntries> log = cluster.hold(AppendEntries.class, leader, member);
    Hold<SnapshotPart> state = cluster.hold(SnapshotPart.class, leader, member);
    Hold<ForwardReply> answer = cluster.hold(ForwardReply.class, leader, member);
    Operation forwarded = cluster.propose(member);
    cluster.await("the leader has replied", TIMEOUT, () -> !answer.messages().isEmpty());
    heartbeatReplies.end();
    SnapshotPart part;
    SnapshotDescriptor snapshot;
    do {
      cluster.await("a part of the state", TIMEOUT, () -> !state.messages().isEmpty());
      part = state.messages().get(0).message();
      snapshot = part.snapshot();
      state.release();
    } while (snapshot == null || part.offset() + part.bytes().length() < snapshot.length());
    log.release();
    cluster.await(
        "the follower applies again", TIMEOUT, () -> cluster.status(member).stopped() == null);

    cluster.crash(leader);
    answer.discardAll();
    cluster.calm();
    cluster.await("an answer", TIMEOUT, () -> forwarded.outcome() != null);
    assertThat(forwarded.outcome()).isInstanceOf(Outcome.Indeterminate.class);
    cluster.awaitConverged();
  }

  /**
   * A follower forwards a request to skip a poisoned command. The leader transfers its leadership
   * and regains it before that request arrives.
   */
  @Test
  void a_forwarded_skip_request_is_accepted_only_in_the_term_in_which_it_was_sent() {
    String leader = cluster.awaitLeader();
    String member = cluster.others(leader).get(0);
    String next = cluster.others(leader).get(1);
    Operation poison = cluster.propose(leader);
    cluster.simulator().poison().add(poison.id(), null);
    cluster.await(
        "the follower stops applying", TIMEOUT, () -> cluster.status(member).stopped() != null);
    StoppedApplying stopped = Objects.requireNonNull(cluster.status(member).stopped());
    cluster.elapse(500); // until the leader knows the members' snapshot indexes

    Hold<ForwardProposal> request = cluster.hold(ForwardProposal.class, member, leader);
    SkipOperation skip =
        cluster
            .simulator()
            .operations()
            .skip(
                cluster.member(member),
                new SkippedEntry(stopped.index(), stopped.chainHash()),
                TIMEOUT);
    cluster.await("the request is forwarded", TIMEOUT, () -> !request.messages().isEmpty());
    cluster.isolate(member);
    for (String successor : List.of(next, leader)) {
      cluster.transfer(Objects.requireNonNull(cluster.leader()), successor);
      cluster.awaitRole(successor, RaftStatus.Role.LEADER, 1_000);
      cluster.elapse(500);
    }
    request.release();
    request.end();
    cluster.elapse(50);
    cluster.heal();
    cluster.await("an answer", TIMEOUT, () -> skip.outcome() != null);
    assertThat(skip.outcome()).isInstanceOf(Outcome.Committed.class);
    cluster.awaitConverged();
  }
}
