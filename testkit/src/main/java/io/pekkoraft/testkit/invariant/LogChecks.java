package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.SimulatedDisk;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.CommitSafety;
import io.pekkoraft.testkit.safety.LogSafety;
import io.pekkoraft.testkit.safety.LogView;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks logs and their snapshots (invariants I2, I8, I15, I24, I27). The hash of an entry also
 * covers all earlier entries. Two logs with the same hash at an index are therefore equal up to
 * that index, so each check only needs to read the changed entries.
 */
final class LogChecks {

  /** The log of one member as it was after its last event. */
  private static final class Watched {
    /** The configuration after the last event. */
    @Nullable Configuration inForce;

    long[] hashes = new long[64];
    long[] terms = new long[64];

    /**
     * The configuration in force at each index. {@code membersSince} holds the index at which that
     * configuration was appended.
     */
    @Nullable Configuration[] members = new Configuration[64];

    long[] membersSince = new long[64];
    long lastIndex;
    long lastHash = ChainHash.EMPTY;
    long commitIndex;
    long term;
    boolean wasLeader;
    long snapshotIndex;
    // set while the member handles a message
    long commitBefore;
    @Nullable AppendEntries append;

    void set(long index, long term, long hash) {
      if (index >= hashes.length) {
        int length = (int) Math.max(index + 1, hashes.length * 2L);
        hashes = Arrays.copyOf(hashes, length);
        terms = Arrays.copyOf(terms, length);
        members = Arrays.copyOf(members, length);
        membersSince = Arrays.copyOf(membersSince, length);
      }
      hashes[(int) index] = hash;
      terms[(int) index] = term;
    }

    void set(LogEntry entry) {
      int index = (int) entry.index();
      set(entry.index(), entry.term(), entry.hash());
      boolean changes = entry.kind() == LogEntry.Kind.CONFIGURATION;
      members[index] = changes ? ConfigurationEntry.ofPayload(entry.payload()) : members[index - 1];
      membersSince[index] = changes ? index : membersSince[index - 1];
    }

    /**
     * Returns the entry at this index in the append that is being handled, or null if there is
     * none.
     */
    @Nullable LogEntry offeredAt(long index) {
      AppendEntries handled = append;
      if (handled == null) {
        return null;
      }
      List<LogEntry> entries = handled.slice().entries();
      long offset = index - handled.slice().previous().index() - 1;
      return offset >= 0 && offset < entries.size() ? entries.get((int) offset) : null;
    }
  }

  private final Simulator simulation;
  private final Invariants invariants;
  private final LogSafety<SimulatedMember> safety;
  private final CommitSafety<SimulatedMember> commitSafety;
  private final CommitChecks commits;
  private final StateChecks states;
  private final BoundChecks bounds;
  private final MembersChecks members;
  private final Watched[] watched;

  LogChecks(
      Simulator simulation,
      Invariants invariants,
      CommitChecks commits,
      StateChecks states,
      BoundChecks bounds,
      MembersChecks members) {
    this.members = members;
    this.simulation = simulation;
    this.invariants = invariants;
    this.safety = new LogSafety<>(invariants::violated);
    this.commitSafety = new CommitSafety<>(invariants::violated);
    this.commits = commits;
    this.states = states;
    this.bounds = bounds;
    this.watched = new Watched[simulation.network().room()];
  }

  // --- process starts

  void started(SimulatedMember node) {
    watched[node.index()] = new Watched();
  }

  /** Checks that the recovered log and hard state equal those on the member's disk. */
  void recovered(SimulatedMember node) {
    if (node.isDamaged()) {
      return; // ProcessChecks verifies that a damaged member fails
    }
    Watched w = watched[node.index()];
    NodeState state = node.state();
    RaftLog log = state.log();
    SimulatedDisk disk = node.disk();
    invariants.check(
        log.lastIndex() == disk.lastIndex()
            && log.lastHash() == disk.lastHash()
            && state.hardState().equals(disk.hardState()),
        "recovery is the fold of what is durable",
        node,
        () ->
            "recovered "
                + state.hardState()
                + " "
                + log
                + ", on disk "
                + disk.hardState()
                + " to "
                + disk.lastIndex());
    setBase(w, log);
    for (long i = log.firstIndex(); i <= log.lastIndex(); i++) {
      w.set(log.entry(i));
    }
    w.lastIndex = log.lastIndex();
    w.lastHash = log.lastHash();
    w.commitIndex = state.commitIndex();
    w.snapshotIndex = state.snapshotIndex();
    checkContinuity(node, state);
  }

  // --- after every event

  void look(SimulatedMember node) {
    Watched w = watched[node.index()];
    NodeState state = node.state();
    RaftLog log = state.log();
    boolean changed = log.lastIndex() != w.lastIndex || log.lastHash() != w.lastHash;
    if (changed) {
      logChanged(node, w, state);
    }
    if (state.commitIndex() != w.commitIndex) {
      commits.changed(
          node, w.commitIndex, state, w.inForce == null ? state.configuration() : w.inForce);
      w.commitIndex = state.commitIndex();
    }
    w.inForce = state.configuration();
    w.term = state.term();
    w.wasLeader = node.isLeader();
    boolean snapshotChanged = state.snapshotIndex() != w.snapshotIndex;
    if (snapshotChanged) {
      snapshotChanged(node, w, state);
    }
    if (changed || snapshotChanged || log.base().index() > state.snapshotIndex()) {
      checkContinuity(node, state);
    }
    commitSafety.indexes(
        node,
        state.snapshotIndex(),
        states.appliedIndex(node),
        state.commitIndex(),
        log.lastIndex());
  }

  private void logChanged(SimulatedMember node, Watched w, NodeState state) {
    RaftLog log = state.log();
    long base = log.base().index();
    long same = lastSame(w, log);
    boolean replaced = base > w.lastIndex || log.hashAt(base) != w.hashes[(int) base];
    if (w.wasLeader && w.term == state.term()) {
      LogView now = LogView.of(log);
      safety.leaderChanged(node, now, w.lastIndex, w.lastHash);
      safety.leaderChanged(node, now, base, w.hashes[(int) base]); // checks the compacted part too
    }
    if (same < w.lastIndex && !replaced) {
      truncated(node, w, same);
    }
    if (replaced && base < w.lastIndex) {
      simulation.counters().add(Counters.Kind.SNAPSHOT_OVER_TAIL);
    }
    setBase(w, log);
    for (long i = Math.max(same, base) + 1; i <= log.lastIndex(); i++) {
      LogEntry entry = log.entry(i);
      w.set(entry);
      safety.entrySeen(node, entry.position(), entry.hash(), () -> "its log");
      checkPayload(node, entry);
      if (entry.kind() == LogEntry.Kind.CONFIGURATION
          && node.isLeader()
          && entry.term() == state.term()) {
        Configuration before = Objects.requireNonNull(w.members[(int) i - 1]);
        members.appended(node, entry, before, w.membersSince[(int) i - 1]);
      }
    }
    w.lastIndex = log.lastIndex();
    w.lastHash = log.lastHash();
    bounds.logChanged(node, state);
  }

  /**
   * Records the log's base, which is its last compacted entry. That entry is committed, so its
   * configuration is taken from the committed log.
   */
  private void setBase(Watched w, RaftLog log) {
    long base = log.base().index();
    w.set(base, log.base().term(), log.hashAt(base));
    Configuration members = commits.membersAt(base);
    if (!members.equals(w.members[(int) base])) {
      w.members[(int) base] = members;
      w.membersSince[(int) base] = base;
    }
  }

  /**
   * Returns the newest configuration in the member's log or, if {@code before} is true, the
   * configuration that precedes the newest one.
   */
  Configuration members(SimulatedMember node, boolean before) {
    Watched w = watched[node.index()];
    long since = w.membersSince[(int) w.lastIndex];
    Configuration now = w.members[(int) w.lastIndex];
    Configuration earlier = before && since > 0 ? w.members[(int) since - 1] : now;
    return earlier == null ? Objects.requireNonNull(now) : earlier;
  }

  /** Returns the last index at which the log is unchanged. The search stops at the log's base. */
  private static long lastSame(Watched w, RaftLog log) {
    long same = Math.min(log.lastIndex(), w.lastIndex);
    while (same > log.base().index() && log.hashAt(same) != w.hashes[(int) same]) {
      same--;
    }
    return same;
  }

  private void truncated(SimulatedMember node, Watched w, long same) {
    simulation.counters().add(Counters.Kind.TRUNCATION);
    safety.keepsCommitted(
        node, LogView.of(node.state().log()), w.commitIndex, w.hashes[(int) w.commitIndex]);
    long first = same + 1;
    safety.truncated(node, new LogPosition(w.terms[(int) first], first), w.offeredAt(first));
  }

  private void checkPayload(SimulatedMember node, LogEntry entry) {
    boolean withheld = node.member().witness() && entry.kind().mayHoldCommand();
    invariants.check(
        entry.lacksPayload() == withheld,
        "I35 witnesses have no commands, and all others have all",
        node,
        () -> entry.toString());
  }

  // --- snapshots

  private void snapshotChanged(SimulatedMember node, Watched w, NodeState state) {
    SnapshotDescriptor snapshot = state.snapshot();
    invariants.check(
        snapshot != null && snapshot.index() > w.snapshotIndex,
        "I27 a newer snapshot takes the place of an older one",
        node,
        () -> w.snapshotIndex + " -> " + snapshot);
    invariants.check(
        snapshot != null && commits.covers(snapshot),
        "I27 a snapshot covers what is committed",
        node,
        () -> String.valueOf(snapshot));
    w.snapshotIndex = state.snapshotIndex();
  }

  /** Checks that the log continues the snapshot without a gap, and agrees with it. */
  private void checkContinuity(SimulatedMember node, NodeState state) {
    RaftLog log = state.log();
    SnapshotDescriptor snapshot = state.snapshot();
    long index = state.snapshotIndex();
    boolean meets = log.base().index() <= index && index <= log.lastIndex();
    invariants.check(
        meets
            && (snapshot == null
                || (log.termAt(index) == snapshot.position().term()
                    && log.hashAt(index) == snapshot.chainHash())),
        "I27 the log goes on where the snapshot ends",
        node,
        () -> snapshot + " below " + log);
    invariants.check(
        state.configuration().equals(members(node, false))
            && (snapshot == null
                || snapshot.configuration().equals(commits.membersAt(snapshot.index()))),
        "I24 the members are those of snapshot and log",
        node,
        () -> state.configuration() + ", in the snapshot " + snapshot);
  }

  /**
   * Called when a batch reaches the member's disk. Checks the snapshot in the batch, if it has one.
   */
  void stores(SimulatedMember node, LogBatch batch) {
    SnapshotDescriptor snapshot = batch.snapshot();
    if (snapshot == null) {
      return;
    }
    simulation.counters().add(Counters.Kind.SNAPSHOT_INSTALLED);
    invariants.check(
        snapshot.index() > node.disk().snapshotIndex() && commits.covers(snapshot),
        "I27 a snapshot on disk is newer than the one before",
        node,
        () -> node.disk().snapshotIndex() + " -> " + snapshot);
  }

  // --- messages

  void arrives(SimulatedMember node, Envelope envelope) {
    Watched w = watched[node.index()];
    w.commitBefore = node.state().commitIndex();
    w.append = envelope.message() instanceof AppendEntries append ? append : null;
  }

  void handled(SimulatedMember node, Envelope envelope) {
    Watched w = watched[node.index()];
    long commit = node.state().commitIndex();
    if (commit > w.commitBefore && node.kind() == RaftStatus.Role.FOLLOWER) {
      PeerMessage message = envelope.message();
      long bound =
          message instanceof AppendEntries append
              ? Math.min(append.commitIndex(), append.slice().lastIndex())
              : message instanceof Heartbeat heartbeat ? heartbeat.commitIndex() : Long.MAX_VALUE;
      invariants.check(
          commit <= bound,
          "I8 a follower commits what its leader's message validates",
          node,
          () -> "");
    }
    look(node);
    w.append = null;
  }
}
