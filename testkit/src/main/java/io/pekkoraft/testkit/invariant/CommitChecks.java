package io.pekkoraft.testkit.invariant;

import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.LivesHeard;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.CommitSafety;
import io.pekkoraft.testkit.safety.LogView;
import io.pekkoraft.testkit.safety.Quorums;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Keeps the committed log, from the moment the first member commits an entry, and shows it to
 * {@link CommitSafety}. It checks the parts of I7 that need a member's role and state.
 */
public final class CommitChecks {

  /** The entry that is committed at an index for ever. */
  private static final class Committed {
    final LogEntry entry;
    final long leaderTerm;

    /** In force from this entry on. */
    final Configuration members;

    Committed(LogEntry entry, long leaderTerm, Configuration members) {
      this.entry = entry;
      this.leaderTerm = leaderTerm;
      this.members = members;
    }
  }

  private final Simulator simulation;
  private final Invariants invariants;
  private final CommitSafety<SimulatedMember> safety;
  private final ClientChecks clients;
  private final List<Committed> history = new ArrayList<>();
  private final List<LogEntry> skips = new ArrayList<>();

  /** The names that each member says two processes to have. */
  private final Map<SimulatedMember, Set<NodeId>> doubted = new HashMap<>();

  CommitChecks(Simulator simulation, Invariants invariants, ClientChecks clients) {
    this.simulation = simulation;
    this.invariants = invariants;
    this.safety = new CommitSafety<>(invariants::violated);
    this.clients = clients;
  }

  void started(SimulatedMember node) {
    doubted.put(node, new HashSet<>());
  }

  /** What is passed on to the one whom it is about is the word of somebody else. */
  void leaves(SimulatedMember node, Envelope envelope) {
    if (envelope.message() instanceof LivesHeard heard
        && !heard.member().equals(envelope.header().to())) {
      Set<NodeId> names = Objects.requireNonNull(doubted.get(node));
      if (heard.doubted()) {
        names.add(heard.member());
      } else {
        names.remove(heard.member());
      }
    }
  }

  /** How much is committed in truth. */
  public long index() {
    return history.size();
  }

  /** The committed entries that have a command skipped, in order. */
  List<LogEntry> skips() {
    return skips;
  }

  boolean isSkipped(long index) {
    return skips.stream().anyMatch(skip -> SkippedEntry.ofPayload(skip.payload()).index() == index);
  }

  private Committed committed(long index) {
    return history.get((int) (index - 1));
  }

  /** The chain hash up to an entry that is committed. */
  public long hashAt(long index) {
    return index == 0 ? ChainHash.EMPTY : committed(index).entry.hash();
  }

  /** The members that are agreed on up to an entry. */
  public Configuration membersAt(long index) {
    return index == 0 ? simulation.founding() : committed(index).members;
  }

  /** Whether the group had agreed on this data directory of a member at any time. */
  boolean hasBeenMember(NodeId id, long incarnation) {
    return simulation.founding().has(id, incarnation)
        || history.stream().anyMatch(committed -> committed.members.has(id, incarnation));
  }

  public long termAt(long index) {
    return index == 0 ? 0 : committed(index).entry.term();
  }

  /** True if this entry is the one that is committed at its index. */
  boolean isCommitted(LogEntry entry) {
    return entry.index() <= index() && entry.hash() == hashAt(entry.index());
  }

  /**
   * How far leaders of older terms have committed: one of a newer term may be ahead of a late one.
   */
  private long indexBefore(long term) {
    long index = index();
    while (index > 0 && committed(index).leaderTerm >= term) {
      index--;
    }
    return index;
  }

  /** A leader has all that leaders before it have committed. */
  public void elected(SimulatedMember node) {
    if (invariants.lies(node)) {
      return;
    }
    long committed = indexBefore(node.state().term());
    safety.leadsAfterCommit(node, LogView.of(node.state().log()), committed, hashAt(committed));
  }

  /**
   * A member's commit index is another.
   *
   * @param members in force before: a leader that has committed may at once append the next ones
   */
  public void changed(SimulatedMember node, long before, NodeState state, Configuration members) {
    long commit = state.commitIndex();
    LogView log = LogView.of(state.log());
    safety.commitIndexMoved(node, before, commit);
    if (node.isLeader() && isFirstOfOwnTerm(state, before)) {
      long acknowledged = Math.min(clients.answeredIndex(), indexBefore(state.term()));
      safety.leadsAfterAnswer(node, log, acknowledged, hashAt(acknowledged));
    }
    long known = Math.min(commit, index());
    safety.commits(node, log, known, hashAt(known));
    if (commit > index()) {
      news(node, state, commit, members);
      invariants.reads().committed(commit);
    }
  }

  private static boolean isFirstOfOwnTerm(NodeState state, long before) {
    RaftLog log = state.log();
    return log.termAt(state.commitIndex()) == state.term()
        && (before < log.base().index() || log.termAt(before) < state.term());
  }

  private void news(SimulatedMember node, NodeState state, long commit, Configuration members) {
    invariants.check(
        node.isLeader() && state.log().termAt(commit) == state.term(),
        "I7 a leader commits first, and entries of its own term",
        node,
        () -> "commit " + index() + " -> " + commit);
    Set<NodeId> holding = holders(members, commit, state.log().hashAt(commit));
    safety.committedFirst(node, commit, holding, members);
    holding.removeAll(Objects.requireNonNull(doubted.get(node)));
    invariants.check(
        Quorums.isMajority(members, holding::contains),
        "I7 neither of two processes of one name is counted",
        node,
        () -> "entry " + commit + ": left are " + holding + " of " + members);
    for (long i = index() + 1; i <= commit; i++) {
      LogEntry held = state.log().entry(i);
      LogEntry entry = held.isUnloaded() ? node.disk().readLog(i, 0).get(0) : held;
      boolean changes = entry.kind() == LogEntry.Kind.CONFIGURATION;
      history.add(
          new Committed(
              entry,
              state.term(),
              changes ? ConfigurationEntry.ofPayload(entry.payload()) : membersAt(i - 1)));
      if (entry.kind() == LogEntry.Kind.SKIP) {
        skips.add(entry);
      }
      clients.committed(entry);
      simulation.tell(listener -> listener.committed(entry));
    }
    if (!simulation.options().driftsBeyondBound()) {
      invariants.elections().checkLeases(node);
    }
  }

  private Set<NodeId> holders(Configuration members, long index, long hash) {
    Set<NodeId> holding = new HashSet<>();
    for (SimulatedMember node : simulation.nodes()) {
      boolean holds =
          simulation.network().copies().selves(node).stream()
              .anyMatch(process -> process.promised(members).holds(index, hash));
      if (holds) {
        holding.add(node.id());
      }
    }
    return holding;
  }

  /** True if the snapshot is of what is committed in truth. */
  boolean covers(SnapshotDescriptor snapshot) {
    return snapshot.index() <= index() && snapshot.chainHash() == hashAt(snapshot.index());
  }
}
