package io.pekkoraft.role.replication;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.LogRead;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.Placed;
import io.pekkoraft.role.apply.OwnResults;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.role.request.Placements;
import io.pekkoraft.role.snapshot.LogCompaction;
import io.pekkoraft.role.snapshot.StallDetector;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of log replication (Raft 5.3, thesis 10.2.1). It keeps one {@link Progress} per
 * follower, chooses the entries to send, and handles the replies.
 *
 * <p>This class sends the entries that are in memory. {@link StoredLogSender} sends those that are
 * only on disk, {@link SnapshotSender} sends snapshots, and {@link HeartbeatSender} sends
 * heartbeats.
 */
public final class Replication {
  private final NodeContext node;
  private final PeerCheck peers;
  private final Placements placements;
  private final LogCompaction compaction;
  private final List<Progress> followers = new ArrayList<>();
  private final long electedNanos;
  private final long neverNanos;
  private final LeaderClock clock;
  private final HeartbeatSender heartbeats;
  private final StoredLogSender storedLog;
  private final SnapshotSender snapshots;
  private final WitnessLimit witnessLimit;
  private final FlushNotices flushNotices;
  private final ResultVote resultVote;

  /** The batches of entries that were just sent, cached for other followers at the same index. */
  private final List<EntrySlice> runs = new ArrayList<>();

  /**
   * @param nextIndex the first index to probe, which is just after the leader's last entry
   */
  public Replication(
      NodeContext node,
      PeerCheck peers,
      Placements placements,
      OwnResults results,
      LogCompaction compaction,
      StallDetector stalls,
      LeaderClock clock,
      long nextIndex) {
    this.node = node;
    this.peers = peers;
    this.placements = placements;
    this.compaction = compaction;
    this.clock = clock;
    this.heartbeats = new HeartbeatSender(node, peers, clock, this);
    this.storedLog = new StoredLogSender(node, compaction, this);
    this.snapshots = new SnapshotSender(node, compaction, clock, this);
    this.witnessLimit = new WitnessLimit(node, stalls, this);
    this.flushNotices = new FlushNotices(node, placements, clock, this);
    this.resultVote = new ResultVote(node, results, followers);
    this.electedNanos = node.monotonicNanos();
    this.neverNanos = electedNanos - 2 * node.settings().electionTimeoutNanos();
    updateFollowers(nextIndex);
  }

  /** Starts replicating to added members, and stops replicating to removed ones. */
  public void membersChanged() {
    updateFollowers(node.state().log().lastIndex() + 1);
  }

  private void updateFollowers(long nextIndex) {
    Configuration members = node.state().configuration();
    followers.removeIf(progress -> !members.has(progress.follower, progress.incarnation));
    for (Member member : members.members()) {
      if (!member.id().equals(node.self()) && progress(member.id()) == null) {
        followers.add(new Progress(member, nextIndex, neverNanos));
      }
    }
    for (Progress progress : followers) {
      progress.isWitness(members.isWitness(progress.follower));
    }
  }

  // --- progress of the members

  /**
   * Returns the last index of the leader's log that the voter has on disk. The leader's own disk
   * counts like any other.
   */
  public long durableMatch(NodeId voter) {
    if (voter.equals(node.self())) {
      return node.durableIndex();
    }
    if (!peers.knowsStartOf(voter)) {
      return 0;
    }
    Progress progress = progress(voter);
    return progress == null || peers.doubts(voter) ? 0 : progress.countedIndex();
  }

  /**
   * Returns the last index that the voter's saved state covers. The saved state is the newest
   * snapshot, or the state machine's own store if it has one. Returns {@code Long.MAX_VALUE} if
   * that is unknown or the voter is silent.
   */
  long snapshotIndex(NodeId voter) {
    if (voter.equals(node.self())) {
      return compaction.oldestStateIndex();
    }
    Progress progress = progress(voter);
    return progress == null
            || progress.quietNanos(node.monotonicNanos()) >= node.settings().electionTimeoutNanos()
        ? Long.MAX_VALUE
        : progress.snapshotIndex();
  }

  /** Returns the newest state machine version that the member supports, or 0 if it is unknown. */
  public int version(NodeId member) {
    Progress progress = progress(member);
    return member.equals(node.self()) ? node.version() : progress == null ? 0 : progress.version();
  }

  /**
   * Returns the send time of the latest message that a majority, including this leader, has
   * acknowledged.
   */
  public long quorumSentNanos(long nowNanos) {
    return node.state().configuration().reachedByMajority(voter -> ackedNanos(voter, nowNanos));
  }

  private long ackedNanos(NodeId voter, long nowNanos) {
    Progress progress = progress(voter);
    return voter.equals(node.self())
        ? LeaderClock.later(nowNanos, clock.newestNanos())
        : progress == null || peers.doubts(voter) ? neverNanos : progress.ackedSentNanos();
  }

  /**
   * Returns the latest time at which this member was certainly still the leader. It is the send
   * time of the latest message that a majority has acknowledged. A restarted voter counts only
   * after it has reported its start number. That number grows with each start, and reveals a start
   * on an old copy of the disk ({@code StaleDiskCheck}). The same rule applies to commits.
   */
  public long ledUntilNanos() {
    long now = node.monotonicNanos();
    return node.state()
        .configuration()
        .reachedByMajority(voter ->
            voter.equals(node.self()) || peers.knowsStartOf(voter)
                ? ackedNanos(voter, now)
                : neverNanos);
  }

  public FlushNotices flushNotices() {
    return flushNotices;
  }

  long sharedIndex() {
    return compaction.absent().sharedIndex();
  }

  public ResultVote resultVote() {
    return resultVote;
  }

  public List<Progress> followers() {
    return followers;
  }

  public @Nullable Progress progress(NodeId id) {
    for (Progress progress : followers) {
      if (progress.follower.equals(id)) {
        return progress;
      }
    }
    return null;
  }

  /**
   * Runs the handler with the sender's progress. Ignores replies to messages that were sent before
   * this leader was elected.
   */
  private void withSender(NodeId from, long sentNanos, Consumer<Progress> handler) {
    Progress progress = progress(from);
    if (progress != null && sentNanos - electedNanos >= 0) {
      handler.accept(progress);
      if (!progress.isWitness()) {
        sendToWitnesses();
      }
    }
  }

  // --- sending

  /**
   * Introduces this leader to a follower that may not recognize it. That can happen if the follower
   * lacks the current configuration, or if the leader is no longer a voter in that configuration.
   */
  void introduceTo(Progress progress) {
    NodeState state = node.state();
    if (progress.matchIndex() < state.configurationPosition().index()
        || !state.configuration().isVoter(node.self())) {
      peers.introduceTo(progress.follower);
    }
  }

  /**
   * Sends new entries to all followers. Followers at the same index share one {@link EntrySlice},
   * which is serialized once.
   */
  public void sendEntries() {
    for (Progress progress : followers) {
      sendRuns(progress);
    }
    runs.clear();
  }

  /**
   * Sends the witnesses the entries that they may now receive. Called when this leader, or another
   * member that is not a witness, has stored more of the log.
   */
  public void sendToWitnesses() {
    for (int i = 0; i < followers.size(); i++) {
      if (followers.get(i).isWitness()) {
        send(followers.get(i));
      }
    }
  }

  /** Returns the last index that may be sent to this follower now. */
  long sendLimit(Progress progress) {
    return progress.isWitness() ? witnessLimit.lastIndex() : node.state().log().lastIndex();
  }

  void send(Progress progress) {
    sendRuns(progress);
    runs.clear();
  }

  private void sendRuns(Progress progress) {
    if (peers.doubts(progress.follower)) {
      return; // two processes may use the follower's id, so its replies would not be counted
    }
    long sendLimit = sendLimit(progress);
    while (progress.maySend(node.settings().maxInflightAppends())) {
      RaftLog log = node.state().log();
      long previous = progress.nextIndex() - 1;
      if (previous < log.unloadedIndex() && (previous < sendLimit || !log.reaches(previous))) {
        sendFromDisk(progress, previous);
        return;
      }
      boolean probe = progress.mode() == Progress.Mode.PROBE;
      if (probe) {
        introduceTo(progress);
      }
      if (previous >= sendLimit && !probe) {
        return;
      }
      append(progress, slice(progress, previous, sendLimit));
    }
  }

  void append(Progress progress, EntrySlice slice) {
    long now = clock.stampAfter(progress.appendSentNanos());
    node.send(
        progress.follower,
        new AppendEntries(
            node.state().term(),
            slice,
            node.state().commitIndex(),
            now,
            clock.transferId(),
            node.settings().electionTimeoutNanos(),
            placed(progress, slice)));
    progress.sent(slice.lastIndex(), now);
  }

  private EntrySlice slice(Progress progress, long previous, long through) {
    if (progress.isWitness()) {
      return slice(previous, through).forWitness();
    }
    for (EntrySlice run : runs) {
      if (run.previous().index() == previous) {
        return run;
      }
    }
    EntrySlice run = slice(previous, through);
    runs.add(run);
    return run;
  }

  private EntrySlice slice(long previous, long through) {
    int most = (int) Math.min(node.settings().maxAppendEntries(), Math.max(0, through - previous));
    return node.state().log().slice(previous, most, node.settings().maxAppendBytes());
  }

  private List<Placed> placed(Progress progress, EntrySlice slice) {
    NodeId to = progress.follower;
    return placements.of(to, node.bootIdOf(to), progress.matchIndex(), slice);
  }

  // --- entries that are no longer in memory

  /** Sends the entries from disk if they are still there, and a snapshot otherwise. */
  private void sendFromDisk(Progress progress, long previous) {
    long from = storedLog.firstToRead(progress, previous);
    if (!storedLog.mayHaveLogFrom(progress, from)) {
      snapshots.startSnapshot(progress);
    } else if (previous < sendLimit(progress)) {
      // A witness may have reached its send limit. Without this condition, the leader would keep
      // reading entries from disk that it is not allowed to send yet.
      storedLog.read(progress, from);
    }
  }

  public void onLogRead(LogRead read) {
    storedLog.onLogRead(read);
  }

  // --- heartbeats

  /** Sends every follower a heartbeat. */
  public void sendHeartbeats() {
    heartbeats.sendTo(follower -> true);
  }

  /** Called when the heartbeat timer fires. */
  public void sendDueHeartbeats() {
    heartbeats.sendTo(heartbeats::isDue);
  }

  void announceCommit(Predicate<Progress> chosen) {
    heartbeats.announceCommit(chosen);
  }

  /** See {@link HeartbeatSender#confirmLeadership}. */
  public long confirmLeadership() {
    return heartbeats.confirmLeadership();
  }

  // --- replies

  public void onHeartbeatReply(NodeId from, HeartbeatReply reply) {
    withSender(
        from,
        reply.sentNanos(),
        progress -> {
          progress.contact(reply.sentNanos());
          progress.matched(reply.matchIndex(), node.monotonicNanos());
          progress.applied(reply.appliedIndex());
          progress.clock(reply.ownNanos());
          progress.version(reply.version());
          resultVote.count(progress, reply);
          progress.snapshotIndex(reply.snapshotIndex());
          if (progress.needsResend(reply.sentNanos(), reply.lastIndex())) {
            progress.probeAt(
                progress.mode() == Progress.Mode.PROBE
                    ? progress.nextIndex()
                    : progress.matchIndex() + 1);
          }
          send(progress);
          if (reply.awaitsStateAt() > 0 && progress.delivery() == null) {
            snapshots.sendState(progress, reply.awaitsStateAt());
          }
        });
  }

  public void onAppendReply(NodeId from, AppendReply reply) {
    withSender(
        from,
        reply.sentNanos(),
        progress -> {
          progress.contact(reply.sentNanos());
          if (reply.success()) {
            progress.matched(reply.index(), node.monotonicNanos());
            progress.accepted();
            if (reply.isAwaited()) {
              progress.awaitedIndex = Math.max(progress.awaitedIndex, reply.index());
            }
          } else if (progress.contradicts(reply.previousIndex(), reply.sentNanos())) {
            if (progress.contradicted()) {
              node.observer()
                  .alarm(
                      from
                          + " refuses index "
                          + reply.previousIndex()
                          + ", which it acknowledged: it has lost a part of its log. It is told to"
                          + " stop taking part; its log output explains the remedy");
            }
            peers.staleDisk().remind(progress.follower);
            return; // retry after the next heartbeat, to avoid a busy loop
          } else if (progress.isRefused(reply.previousIndex())) {
            long meet =
                node.state().log().lastIndexWithTermAtMost(reply.conflictTerm(), reply.index());
            progress.probeAt(Math.min(Math.min(meet, reply.index()) + 1, reply.previousIndex()));
            storedLog.skipConflict(progress, reply.previousIndex());
          }
          send(progress);
        });
  }

  /** Probes the follower again, because messages in flight to its old process are lost. */
  public void onRestarted(NodeId follower) {
    Progress progress = progress(follower);
    if (progress != null) {
      progress.restarted();
      progress.probeAt(
          progress.matchIndex() > 0 ? progress.matchIndex() + 1 : progress.nextIndex());
      send(progress);
    }
  }

  // --- snapshots

  /** See {@link SnapshotSender#trackLaggingFollowers}. */
  public void trackLaggingFollowers() {
    snapshots.trackLaggingFollowers();
  }

  public void onInstallReply(NodeId from, InstallSnapshotReply reply) {
    withSender(
        from,
        reply.sentNanos(),
        progress -> {
          progress.contact(reply.sentNanos());
          SnapshotDelivery delivery = progress.delivery();
          if (reply.done()) {
            progress.matched(reply.snapshotIndex(), node.monotonicNanos());
            if (progress.mode() == Progress.Mode.SNAPSHOT) {
              progress.probeAt(progress.matchIndex() + 1);
            }
            progress.endState();
            send(progress);
          } else if (delivery != null) {
            delivery.answered(reply);
          }
        });
  }
}
