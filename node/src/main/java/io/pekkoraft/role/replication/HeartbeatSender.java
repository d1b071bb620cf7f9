package io.pekkoraft.role.replication;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.machine.ResultHashes;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.state.NodeState;
import java.util.List;
import java.util.function.Predicate;

/**
 * Builds and sends a leader's heartbeats. Besides keeping the followers from standing for election
 * (Raft 5.2), a heartbeat tells them the commit index, proves how fresh their state is, and carries
 * hashes with which they compare their command results to the leader's.
 */
final class HeartbeatSender {
  private static final int MAX_RESULTS_AHEAD = 256;

  private final NodeContext node;
  private final PeerCheck peers;
  private final ResultHashes results;
  private final LeaderClock clock;
  private final Replication replication;

  HeartbeatSender(
      NodeContext node,
      PeerCheck peers,
      ResultHashes results,
      LeaderClock clock,
      Replication replication) {
    this.node = node;
    this.peers = peers;
    this.results = results;
    this.clock = clock;
    this.replication = replication;
  }

  /**
   * Sends a heartbeat to the chosen followers. Even a lagging follower gets the leader's commit
   * index, so that it can refuse to vote for candidates that lack the committed entries. The index
   * is sent only if its entry is from the current term, because the follower assumes that the entry
   * has that term.
   */
  void sendTo(Predicate<Progress> chosen) {
    long now = clock.stamp();
    for (Progress progress : replication.followers()) {
      if (!chosen.test(progress)) {
        continue;
      }
      if (peers.doubts(progress.follower)) {
        progress.forget(node.state().log().lastIndex() + 1);
      }
      replication.introduceTo(progress);
      if (!peers.knowsStartOf(progress.follower)) {
        node.send(progress.follower, new OtherLife(node.state().term()));
      }
      node.send(progress.follower, heartbeat(progress, now));
      replication.resultVote().tell(progress);
      progress.beat(now);
      SnapshotDelivery delivery = progress.delivery();
      if (delivery != null) {
        delivery.repeatLost();
      }
    }
  }

  /**
   * Returns whether to send this follower a heartbeat now. In a group that may sleep while it is
   * idle, heartbeats are skipped while an earlier one is unanswered. Many such groups can wake at
   * once, and more messages would worsen the congestion. The gap between two heartbeats is still at
   * most half an election timeout, so no follower times out.
   */
  boolean isDue(Progress progress) {
    RoleSettings settings = node.settings();
    long nextBeatNanos = node.monotonicNanos() + settings.heartbeatInterval().toNanos();
    return !node.maySleep()
        || node.keepsLease()
        || progress.ackedSentNanos() - progress.beatNanos() >= 0
        || nextBeatNanos - progress.beatNanos() > settings.electionTimeoutNanos() / 2;
  }

  private Heartbeat heartbeat(Progress progress, long nowNanos) {
    NodeState state = node.state();
    LogPosition committed = state.committed();
    boolean knowsCommitted = committed.term() == state.term();
    Long heard = progress.clockNanos();
    Results told = resultsFor(progress, nowNanos);
    return new Heartbeat(
        state.term(),
        knowsCommitted ? committed.index() : 0,
        nowNanos,
        clock.transferId(),
        node.settings().electionTimeoutNanos(),
        // The commit index covers all writes that were confirmed before completeUntilNanos. That
        // time is converted here to the follower's clock. The conversion uses an earlier reading of
        // the follower's clock as if it were current. So the result can only be too early, which is
        // safe.
        knowsCommitted && heard != null
            ? heard - (nowNanos - replication.flushNotices().completeUntilNanos())
            : Heartbeat.NOTHING_PROVEN,
        told.hashes().isEmpty() ? 0 : told.through(),
        told.hashes(),
        node.durableIndex(),
        replication.sharedIndex());
  }

  private record Results(long through, List<Integer> hashes) {
    static final Results NONE = new Results(0, List.of());
  }

  /**
   * Returns the result hashes to send to a follower. They may cover entries that the follower has
   * not applied yet. So if the follower takes over the leadership, it can still check all results
   * that this leader has returned to clients.
   */
  private Results resultsFor(Progress progress, long nowNanos) {
    ResultAgreement agreement = progress.results();
    if (agreement.differs()) {
      Integer disputed = replication.resultVote().majoritysResult(progress);
      return disputed == null
          ? Results.NONE
          : new Results(agreement.differsAt(), List.of(disputed));
    }
    long differsBy = agreement.differsBy();
    if ((differsBy == 0 && !agreement.needsSingles())
        || !node.isUnderstoodBy(progress.follower, Feature.RESULTS)) {
      return Results.NONE;
    }
    if (!node.isUnderstoodBy(progress.follower, Feature.SINGLE_RESULTS)) {
      return new Results(differsBy, results.since(agreement.agreedIndex(), differsBy));
    }
    long through = Math.min(results.newest(), progress.appliedIndex() + MAX_RESULTS_AHEAD);
    agreement.singlesSent(through, nowNanos);
    return new Results(through, results.singles(agreement.agreedIndex(), through));
  }

  /**
   * Sends the voters a heartbeat at once.
   *
   * @return the heartbeat's timestamp, which is later than that of all earlier messages
   */
  long confirmLeadership() {
    long now = clock.stampAfter(clock.newestNanos());
    for (Progress progress : replication.followers()) {
      if (node.state().configuration().isVoter(progress.follower)) {
        node.send(progress.follower, heartbeat(progress, now));
      }
    }
    return now;
  }

  /** Sends a heartbeat to the followers that are not being probed or sent a snapshot. */
  void announceCommit() {
    long now = clock.stamp();
    for (Progress progress : replication.followers()) {
      if (progress.mode() == Progress.Mode.REPLICATE) {
        node.send(progress.follower, heartbeat(progress, now));
      }
    }
  }

  /**
   * Notes whether the follower's command results equal the leader's. This determines which hashes
   * the next heartbeat carries.
   */
  void compareResults(Progress progress, HeartbeatReply reply) {
    ResultAgreement agreement = progress.results();
    int own = results.hashAt(reply.appliedIndex());
    if (own != 0 && reply.resultHash() != 0) {
      agreement.compared(reply.appliedIndex(), own == reply.resultHash());
    } else if (!progress.isWitness()
        && node.isUnderstoodBy(progress.follower, Feature.RESULTS)
        && node.isUnderstoodBy(progress.follower, Feature.SINGLE_RESULTS)) {
      agreement.notCompared(reply.sentNanos(), reply.appliedIndex());
    }
    if (reply.differsAt() > 0 && reply.differsAt() != agreement.differsAt()) {
      node.observer().resultsDiffer(reply.differsAt(), progress.follower);
    }
    agreement.reported(reply.appliedIndex(), reply.resultHash(), reply.differsAt());
  }
}
