package io.pekkoraft.testkit.invariant;

import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.Header;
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
 * Records each entry when it is first committed on any member, and passes the committed log to
 * {@link CommitSafety}. This class itself checks the commit rules that depend on a member's role
 * and state (invariant I7).
 */
public final class CommitChecks {

  /** A committed entry, with the term in which it was committed. */
  private static final class Committed {
    final LogEntry entry;
    final long leaderTerm;

    /** The configuration in force after this entry. */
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

  /** For each member, the node ids that it suspects of being used by two processes at once. */
  private final Map<SimulatedMember, Set<NodeId>> doubted = new HashMap<>();

  /**
   * A follower's process to which the leader of a term has sent a {@link FlushNotice}. Such a
   * notice says how far the leader's log is on disk, so that the follower can commit by itself.
   */
  private record Notified(long term, NodeId follower, long bootId) {}

  /** For each process, the highest index in the flush notices that were sent to it. */
  private final Map<Notified, Long> announced = new HashMap<>();

  private long firstAtFollowers;

  CommitChecks(Simulator simulation, Invariants invariants, ClientChecks clients) {
    this.simulation = simulation;
    this.invariants = invariants;
    this.safety = new CommitSafety<>(invariants::violated);
    this.clients = clients;
  }

  void started(SimulatedMember node) {
    doubted.put(node, new HashSet<>());
  }

  /**
   * Checks outgoing flush notices, and records suspicions from {@link LivesHeard} messages. Such a
   * message says whether its sender suspects that two processes use one node id. It is ignored if
   * it is addressed to the suspected member, because the sender then only relays another member's
   * suspicion.
   */
  void leaves(SimulatedMember node, Envelope envelope) {
    if (envelope.message() instanceof LivesHeard heard
        && !heard.member().equals(envelope.header().to())) {
      Set<NodeId> names = Objects.requireNonNull(doubted.get(node));
      if (heard.doubted()) {
        names.add(heard.member());
      } else {
        names.remove(heard.member());
      }
    } else if (envelope.message() instanceof FlushNotice notice) {
      announces(node, envelope.header(), notice);
    }
  }

  private void announces(SimulatedMember node, Header header, FlushNotice notice) {
    NodeId to = header.to();
    NodeState state = node.state();
    invariants.check(
        node.isLeader()
            && state.configurationPosition().index() <= index()
            && Quorums.isMajority(state.configuration(), Set.of(node.id(), to)::contains)
            && !Objects.requireNonNull(doubted.get(node)).contains(to),
        "I7 a flush notice goes from a leader to a follower that completes its majority",
        node,
        () -> notice + " to " + to + " in " + state.configuration());
    announced.merge(new Notified(notice.term(), to, header.toLife()), notice.index(), Math::max);
  }

  /** Returns how often a follower has committed an entry before any leader did. */
  public long firstAtFollowers() {
    return firstAtFollowers;
  }

  /** Returns the highest index that any member has committed. */
  public long index() {
    return history.size();
  }

  /** Returns the committed {@code SKIP} entries, in order. */
  List<LogEntry> skips() {
    return skips;
  }

  boolean isSkipped(long index) {
    return skips.stream().anyMatch(skip -> SkippedEntry.ofPayload(skip.payload()).index() == index);
  }

  private Committed committed(long index) {
    return history.get((int) (index - 1));
  }

  /** Returns the hash of the log up to a committed index. */
  public long hashAt(long index) {
    return index == 0 ? ChainHash.EMPTY : committed(index).entry.hash();
  }

  /** Returns the configuration at a committed index. */
  public Configuration membersAt(long index) {
    return index == 0 ? simulation.founding() : committed(index).members;
  }

  /** Returns whether any committed configuration contained this incarnation of a member. */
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
   * Returns the highest index committed in an earlier term. Commits of later terms are excluded,
   * because a stale leader need not have them.
   */
  private long indexBefore(long term) {
    long index = index();
    while (index > 0 && committed(index).leaderTerm >= term) {
      index--;
    }
    return index;
  }

  /** Checks that a new leader has all entries that were committed in earlier terms. */
  public void elected(SimulatedMember node) {
    if (invariants.lies(node)) {
      return;
    }
    long committed = indexBefore(node.state().term());
    safety.leadsAfterCommit(node, LogView.of(node.state().log()), committed, hashAt(committed));
  }

  /**
   * Checks a change of a member's commit index.
   *
   * @param members the configuration in which the commit was decided. It may differ from the
   *     current one, because a leader can append a new configuration right after a commit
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
      // For a follower, the majority is counted in the committed configuration, because the leader
      // sent the flush notice for that configuration. Any newer configuration in the follower's log
      // comes after the entries that the notice covers.
      firstCommitted(node, state, commit, node.isLeader() ? members : membersAt(index()));
      invariants.reads().committed(commit);
    }
  }

  private static boolean isFirstOfOwnTerm(NodeState state, long before) {
    RaftLog log = state.log();
    return log.termAt(state.commitIndex()) == state.term()
        && (before < log.base().index() || log.termAt(before) < state.term());
  }

  private void firstCommitted(
      SimulatedMember node, NodeState state, long commit, Configuration members) {
    // A flush notice lets a follower commit in its leader's place.
    Notified process = new Notified(state.term(), node.id(), node.running().bootId());
    boolean isNotified = commit <= announced.getOrDefault(process, 0L);
    firstAtFollowers += isNotified ? 1 : 0;
    invariants.check(
        (node.isLeader() || isNotified) && state.log().termAt(commit) == state.term(),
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
        () ->
            "entry "
                + commit
                + ": without the suspected duplicates, it is stored on "
                + holding
                + " of "
                + members);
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
          simulation.network().copies().withSameId(node).stream()
              .anyMatch(process -> process.hasStored(members, index, hash));
      if (holds) {
        holding.add(node.id());
      }
    }
    return holding;
  }

  /** Returns whether the snapshot matches a prefix of the committed log. */
  boolean covers(SnapshotDescriptor snapshot) {
    return snapshot.index() <= index() && snapshot.chainHash() == hashAt(snapshot.index());
  }
}
