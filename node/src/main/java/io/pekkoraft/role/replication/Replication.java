package io.pekkoraft.role.replication;

import io.pekkoraft.layout.SharedRun;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.ResultHashes;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.NodeCommand.LogRead;
import io.pekkoraft.message.NodeCommand.SnapshotPartRead;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.message.PeerMessage.Placed;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.role.request.Placements;
import io.pekkoraft.role.snapshot.LogCompaction;
import io.pekkoraft.role.snapshot.StallDetector;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A leader's side of replication: one {@link Progress} per follower, and what to send next (Raft
 * 5.3, thesis 10.2.1).
 */
public final class Replication {
  /** So many appends are read back from the journal at a time. */
  private static final int APPENDS_READ = 8;

  private final NodeContext node;
  private final PeerCheck peers;
  private final Placements placements;
  private final ResultHashes results;
  private final LogCompaction compaction;
  private final StallDetector stalls;
  private final List<Progress> followers = new ArrayList<>();
  private final long electedNanos;
  private final long neverNanos;
  private final LeaderClock clock;
  private final SnapshotSender snapshots;

  /** What was just sent to a follower, and may go to the next one too. */
  private final List<EntrySlice> runs = new ArrayList<>();

  /**
   * @param nextIndex where to look first: after the log's present end
   */
  public Replication(
      NodeContext node,
      PeerCheck peers,
      Placements placements,
      ResultHashes results,
      LogCompaction compaction,
      StallDetector stalls,
      LeaderClock clock,
      long nextIndex) {
    this.node = node;
    this.peers = peers;
    this.placements = placements;
    this.results = results;
    this.compaction = compaction;
    this.stalls = stalls;
    this.clock = clock;
    this.snapshots = new SnapshotSender(node, compaction, clock, this);
    this.electedNanos = node.monotonicNanos();
    this.neverNanos = electedNanos - 2 * node.settings().electionTimeoutNanos();
    follow(nextIndex);
  }

  /** Another configuration is in force: newcomers get the log, and those that have left do not. */
  public void membersChanged() {
    follow(node.state().log().lastIndex() + 1);
  }

  private void follow(long nextIndex) {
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

  // --- what is known

  /**
   * Of each voter, up to where its disk holds the leader's log; the leader's own disk counts like
   * any other.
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
   * Up to where the newest snapshot of a voter goes, or its own store; beyond everything if that is
   * not known, or the voter does not answer.
   */
  long snapshotIndex(NodeId voter) {
    if (voter.equals(node.self())) {
      return compaction.oldestStateIndex();
    }
    Progress progress = progress(voter);
    return progress == null
            || node.monotonicNanos() - progress.ackedSentNanos()
                >= node.settings().electionTimeoutNanos()
        ? Long.MAX_VALUE
        : progress.snapshotIndex();
  }

  /** The newest version that a member's state machine knows; 0 if that is not known. */
  public int version(NodeId member) {
    Progress progress = progress(member);
    return member.equals(node.self()) ? node.version() : progress == null ? 0 : progress.version();
  }

  /** Send time of the latest message that a majority, this leader included, has acknowledged. */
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
   * Until when this member certainly led: the send time of the latest message that a majority has
   * answered, among the voters that count for a commit. No newer leader had committed anything
   * before that.
   */
  public long ledUntilNanos() {
    long now = node.monotonicNanos();
    return node.state()
        .configuration()
        .reachedByMajority(
            voter ->
                voter.equals(node.self()) || peers.knowsStartOf(voter)
                    ? ackedNanos(voter, now)
                    : neverNanos);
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

  /** An answer to what this node sent as the leader of an earlier term says nothing of this one. */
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
   * A follower that lacks the present configuration may not know this leader; nor may any, once the
   * leader has left.
   */
  private void introduceTo(Progress progress) {
    NodeState state = node.state();
    if (progress.matchIndex() < state.configurationPosition().index()
        || !state.configuration().isVoter(node.self())) {
      peers.introduceTo(progress.follower);
    }
  }

  /** Those that are equally far get the same run of entries, which is laid out once. */
  public void sendEntries() {
    for (Progress progress : followers) {
      sendRuns(progress);
    }
    runs.clear();
  }

  /** Called when a full member, which may be this leader, has more of the log on disk. */
  public void sendToWitnesses() {
    for (int i = 0; i < followers.size(); i++) {
      if (followers.get(i).isWitness()) {
        send(followers.get(i));
      }
    }
  }

  /**
   * Up to where this follower may have the log now. A witness votes for nobody whose log is shorter
   * than its own, so it gets only what is on the disk of every full voter that keeps up, this
   * leader included, and never what is on the disk of none.
   */
  private long mayHave(Progress progress) {
    long last = node.state().log().lastIndex();
    if (!progress.isWitness()) {
      return last;
    }
    long now = node.monotonicNanos();
    long patience = node.settings().electionTimeoutNanos();
    long storedByOne = node.durableIndex();
    long storedByAll = stalls.canVoteInTime() ? node.durableIndex() : last;
    for (Progress other : followers) {
      if (!other.isWitness() && node.state().configuration().isVoter(other.follower)) {
        storedByOne = Math.max(storedByOne, durableMatch(other.follower));
        if (other.keepsUp(now, last, patience)) {
          storedByAll = Math.min(storedByAll, other.matchIndex());
        }
      }
    }
    return Math.min(storedByOne, storedByAll);
  }

  private void send(Progress progress) {
    sendRuns(progress);
    runs.clear();
  }

  private void sendRuns(Progress progress) {
    if (peers.doubts(progress.follower)) {
      return; // whatever it answers is not counted
    }
    long mayHave = mayHave(progress);
    while (progress.maySend(node.settings().maxInflightAppends())) {
      RaftLog log = node.state().log();
      long previous = progress.nextIndex() - 1;
      if (previous < log.unloadedIndex() && (previous < mayHave || !log.reaches(previous))) {
        sendFromDisk(progress, previous);
        return;
      }
      boolean probe = progress.mode() == Progress.Mode.PROBE;
      if (probe) {
        introduceTo(progress);
      }
      if (previous >= mayHave && !probe) {
        return;
      }
      append(progress, slice(progress, previous, mayHave));
    }
  }

  private void append(Progress progress, EntrySlice slice) {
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

  // --- what is no longer in memory

  /** From the journal if it has the log from there on, else by a snapshot. */
  private void sendFromDisk(Progress progress, long previous) {
    long from = position(progress, previous) == null ? previous : previous + 1;
    if (!compaction.retention().hasLogFrom(from)) {
      snapshots.startSnapshot(progress);
    } else if (previous >= mayHave(progress)) {
      return; // a witness that may have no more yet: each read would only lead to the next one
    } else if (progress.readFrom() != from && hasRoomForARead(progress)) {
      progress.readFrom(from);
      compaction.readLog(from, APPENDS_READ * (long) node.settings().maxAppendBytes());
    }
  }

  /** Of an entry before those that are read; null if it has to be read too. */
  private @Nullable LogPosition position(Progress progress, long index) {
    RaftLog log = node.state().log();
    SnapshotDescriptor had = compaction.retention().of(progress.follower);
    if (log.reaches(index)) {
      return new LogPosition(log.termAt(index), index);
    }
    return had != null && had.index() == index ? had.position() : null;
  }

  /** Entries that are read and cannot be sent at once would have to be read again. */
  private boolean hasRoomForARead(Progress progress) {
    return progress.maySend(Math.max(1, node.settings().maxInflightAppends() - APPENDS_READ));
  }

  public void onLogRead(LogRead read) {
    List<LogEntry> entries = read.entries();
    boolean isGone = entries.isEmpty() && read.firstIndex() <= node.state().snapshotIndex();
    if (isGone) {
      compaction.retention().lacks(read.firstIndex());
    }
    boolean isOfThisLog = !entries.isEmpty() && isOfThisLog(entries.get(entries.size() - 1));
    for (Progress progress : followers) {
      if (progress.readFrom() == read.firstIndex()) {
        progress.readFrom(0);
        if (isOfThisLog) {
          appendRead(progress, entries);
        }
        if (isOfThisLog || isGone) { // else when it answers the next heartbeat
          send(progress);
        }
      }
    }
  }

  /** An entry that was asked for in an earlier term may have been replaced since. */
  private boolean isOfThisLog(LogEntry entry) {
    RaftLog log = node.state().log();
    return entry.index() < log.base().index() || log.holds(entry);
  }

  private void appendRead(Progress progress, List<LogEntry> entries) {
    LogPosition previous =
        Objects.requireNonNullElse(position(progress, progress.nextIndex() - 1), LogPosition.ZERO);
    int end = (int) Math.min(entries.size(), mayHave(progress) - entries.get(0).index() + 1);
    int at = 0;
    if (progress.nextIndex() == entries.get(0).index() + 1) {
      previous = entries.get(0).position();
      at = 1;
    }
    while (at < end
        && progress.nextIndex() == previous.index() + 1
        && progress.nextIndex() == entries.get(at).index()
        && progress.maySend(node.settings().maxInflightAppends())) {
      int next = endOfAppend(entries, at, end);
      EntrySlice slice =
          new EntrySlice(
              previous, entries.get(at).previousHash(), new SharedRun(entries.subList(at, next)));
      append(progress, progress.isWitness() ? slice.forWitness() : slice);
      previous = entries.get(next - 1).position();
      at = next;
    }
  }

  /** As many entries as one append may have, one at least. */
  private int endOfAppend(List<LogEntry> entries, int first, int end) {
    int most = Math.min(end, first + node.settings().maxAppendEntries());
    long bytes = entries.get(first).payload().length;
    int next = first + 1;
    while (next < most) {
      bytes += entries.get(next).payload().length;
      if (bytes > node.settings().maxAppendBytes()) {
        break;
      }
      next++;
    }
    return next;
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

  /**
   * A heartbeat says how far the log is committed also to those that lack a part of it: they vote
   * for nobody who lacks it. So that they know the entry's term, it is one of this leader's.
   */
  public void sendHeartbeats() {
    long now = clock.stamp();
    for (Progress progress : followers) {
      if (peers.doubts(progress.follower)) {
        progress.forget(node.state().log().lastIndex() + 1);
      }
      introduceTo(progress);
      if (!peers.knowsStartOf(progress.follower)) {
        node.send(progress.follower, new OtherLife(node.state().term()));
      }
      node.send(progress.follower, heartbeat(progress, now));
      progress.beat(now);
      SnapshotDelivery delivery = progress.delivery();
      if (delivery != null) {
        delivery.repeatLost();
      }
    }
  }

  private Heartbeat heartbeat(Progress progress, long nowNanos) {
    NodeState state = node.state();
    LogPosition committed = state.committed();
    boolean knowsCommitted = committed.term() == state.term();
    Long heard = progress.clockNanos();
    boolean compares =
        progress.differsAt() == 0 && node.isUnderstoodBy(progress.follower, Feature.RESULTS);
    long differsBy = compares ? progress.differsBy() : 0;
    return new Heartbeat(
        state.term(),
        knowsCommitted ? committed.index() : 0,
        nowNanos,
        clock.transferId(),
        node.settings().electionTimeoutNanos(),
        knowsCommitted && heard != null
            ? heard - (nowNanos - ledUntilNanos()) // what was heard of its clock, it showed before
            : Heartbeat.NOTHING_PROVEN,
        differsBy,
        differsBy == 0 ? List.of() : results.since(progress.agreedIndex(), differsBy),
        node.durableIndex());
  }

  /**
   * Sends the voters a heartbeat at once.
   *
   * @return what it shows: more than all that was sent before
   */
  public long askWhetherLeading() {
    long now = clock.stampAfter(clock.newestNanos());
    for (Progress progress : followers) {
      if (node.state().configuration().isVoter(progress.follower)) {
        node.send(progress.follower, heartbeat(progress, now));
      }
    }
    return now;
  }

  // --- answers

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
          compare(progress, reply);
          progress.snapshotIndex(reply.snapshotIndex());
          if (progress.lostSomething(reply.sentNanos(), reply.lastIndex())) {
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

  private void compare(Progress progress, HeartbeatReply reply) {
    int own = results.hashAt(reply.appliedIndex());
    if (own != 0 && reply.resultHash() != 0) {
      progress.compared(reply.appliedIndex(), own == reply.resultHash());
    }
    if (reply.differsAt() > 0 && reply.differsAt() != progress.differsAt()) {
      node.observer().resultsDiffer(reply.differsAt(), progress.follower);
    }
    progress.differsAt(reply.differsAt());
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
          } else if (progress.contradicts(reply.previousIndex(), reply.sentNanos())) {
            if (progress.contradicted()) {
              node.observer()
                  .alarm(
                      from
                          + " refuses index "
                          + reply.previousIndex()
                          + ", which it acknowledged: it has lost a part of its log. It is told to"
                          + " take no part any more; its own log says what helps");
            }
            peers.staleDisk().remind(progress.follower);
            return; // heartbeats go on asking; at once would be at the speed of the network
          } else if (progress.isRefused(reply.previousIndex())) {
            long meet =
                node.state().log().lastIndexWithTermAtMost(reply.conflictTerm(), reply.index());
            progress.probeAt(Math.min(Math.min(meet, reply.index()) + 1, reply.previousIndex()));
          }
          send(progress);
        });
  }

  /** What was under way to the follower's old process will not arrive. */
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

  /** {@link SnapshotSender#lookWhoCatchesUp}. */
  public void lookWhoCatchesUp() {
    snapshots.lookWhoCatchesUp();
  }

  public void onPartRead(SnapshotPartRead read) {
    Progress progress = progress(read.follower());
    if (progress != null && progress.delivery() instanceof SnapshotTransfer transfer) {
      transfer.read(read);
    }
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
