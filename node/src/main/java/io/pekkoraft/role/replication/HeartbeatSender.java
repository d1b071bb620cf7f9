package io.pekkoraft.role.replication;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.machine.UsesAgenda;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.role.apply.ResultSamples;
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
  private final NodeContext node;
  private final PeerCheck peers;
  private final LeaderClock clock;
  private final Replication replication;

  HeartbeatSender(NodeContext node, PeerCheck peers, LeaderClock clock, Replication replication) {
    this.node = node;
    this.peers = peers;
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
      List<Integer> results = replication.resultVote().samplesFor(progress);
      send(progress, now, results);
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

  /** A time in the header asks the follower for its own. */
  private void send(Progress progress, long nowNanos, List<Integer> results) {
    boolean usesTime = node.agendaVersion() != UsesAgenda.NEVER;
    node.send(progress.follower, heartbeat(progress, nowNanos, results), usesTime);
  }

  private Heartbeat heartbeat(Progress progress, long nowNanos, List<Integer> results) {
    NodeState state = node.state();
    LogPosition committed = state.committed();
    boolean knowsCommitted = committed.term() == state.term();
    Long heard = progress.clockNanos();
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
        results.isEmpty() ? 0 : ResultSamples.THROUGH,
        results,
        node.durableIndex(),
        replication.sharedIndex());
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
        send(progress, now, List.of());
      }
    }
    return now;
  }

  /** Sends a heartbeat to the chosen followers that are not being probed or sent a snapshot. */
  void announceCommit(Predicate<Progress> chosen) {
    long now = clock.stamp();
    for (Progress progress : replication.followers()) {
      if (progress.mode() == Progress.Mode.REPLICATE && chosen.test(progress)) {
        send(progress, now, List.of());
      }
    }
  }
}
