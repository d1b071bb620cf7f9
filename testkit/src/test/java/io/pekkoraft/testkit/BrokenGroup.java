package io.pekkoraft.testkit;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.state.RaftEvent;
import io.pekkoraft.state.RaftLog;
import io.pekkoraft.testkit.engine.ReadOperation;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.Recovery;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.invariant.Invariants;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A group of three members that have elected a leader and applied three commands. Tests corrupt a
 * member's memory, disk or messages, and expect the matching invariant to be reported.
 */
final class BrokenGroup {
  final Simulator simulation = CheckedSimulator.of(3, Cluster.SETTINGS, 0, 1, "InvariantsTest");
  final Invariants invariants = Invariants.of(simulation);
  final SimulatedMember leader;
  final SimulatedMember follower;
  final SimulatedMember other;
  final Operation answered;

  /** The index of the last entry, which all members have applied. */
  final long last;

  final long term;

  BrokenGroup() {
    simulation.nodes().forEach(SimulatedMember::start);
    must(() -> simulation.nodes().stream().anyMatch(SimulatedMember::isLeader));
    leader =
        simulation.nodes().stream().filter(SimulatedMember::isLeader).findFirst().orElseThrow();
    List<SimulatedMember> others = new ArrayList<>(simulation.nodes());
    others.remove(leader);
    follower = others.get(0);
    other = others.get(1);
    propose();
    propose();
    answered = propose();
    must(() -> answered.isCommitted() && new Recovery(simulation).isConverged());
    last = leader.state().log().lastIndex();
    term = leader.state().term();
  }

  void must(java.util.function.BooleanSupplier condition) {
    if (!simulation.await(condition, Duration.ofSeconds(20))) {
      throw new IllegalStateException("not within 20 s");
    }
  }

  Operation propose() {
    return simulation.operations().propose(leader, 16, Duration.ofSeconds(3));
  }

  ReadOperation read() {
    return simulation
        .operations()
        .read(
            follower,
            new byte[0],
            ReadConsistency.linearizable(),
            Duration.ofSeconds(3),
            outcome -> {});
  }

  void elapse(long millis) {
    simulation.elapse(Duration.ofMillis(millis));
  }

  /** Isolates a member in both directions. */
  void cut(SimulatedMember node) {
    for (SimulatedMember peer : simulation.nodes()) {
      if (peer != node) {
        simulation.network().cut(node.index(), peer.index());
      }
    }
  }

  /** The leader commits one more entry, which the follower does not get. */
  LogEntry commitWithoutFollower() {
    cut(follower);
    propose();
    must(() -> leader.state().commitIndex() == last + 1);
    return leader.state().log().entry(last + 1);
  }

  /** The leader commits an entry that skips a command. The follower does not get that entry. */
  LogEntry skipWithoutFollower() {
    cut(follower);
    LogEntry command = leader.state().log().entry(last);
    elapse(200); // until the leader knows the other members' snapshot indexes
    simulation
        .operations()
        .skip(leader, new SkippedEntry(last, command.hash()), Duration.ofSeconds(3));
    must(() -> leader.state().commitIndex() == last + 1);
    return leader.state().log().entry(last + 1);
  }

  /** Isolates the leader, and appends an entry to its log. */
  LogEntry appendAlone() {
    cut(leader);
    propose();
    must(() -> leader.state().log().lastIndex() == last + 1);
    return leader.state().log().entry(last + 1);
  }

  // --- corrupting a member's memory

  void record(SimulatedMember node, RaftEvent event) {
    node.state().apply(event);
  }

  void advance(SimulatedMember node) {
    record(node, new RaftEvent.TermAdvanced(node.state().term() + 1));
  }

  /** Returns an entry that fits the end of a member's log, but that no client has proposed. */
  LogEntry forged(SimulatedMember node, long entryTerm, int bytes) {
    RaftLog log = node.state().log();
    return LogEntry.following(
        log.lastHash(), log.lastIndex() + 1, entryTerm, LogEntry.Kind.COMMAND, new byte[bytes]);
  }

  void append(SimulatedMember node, LogEntry entry) {
    record(node, new RaftEvent.EntriesAppended(List.of(entry)));
  }

  /**
   * Truncates a member's log by reflection, because its state refuses to truncate committed
   * entries.
   */
  void truncate(SimulatedMember node, long from) {
    try {
      Method truncate = RaftLog.class.getDeclaredMethod("truncateFrom", long.class);
      truncate.setAccessible(true);
      truncate.invoke(node.state().log(), from);
    } catch (NoSuchMethodException | IllegalAccessException | InvocationTargetException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Checks the invariants, as the simulator does after each event that a member handles. */
  void settle(SimulatedMember node) {
    invariants.afterEvent(node, "broken");
  }

  SnapshotDescriptor snapshot(LogPosition position, long hash, Configuration members) {
    return new SnapshotDescriptor(position, hash, members, position.index() + "-x", 1, "none");
  }

  /** Returns a snapshot descriptor that matches the committed entry at this index. */
  SnapshotDescriptor snapshot(long index) {
    return snapshot(
        new LogPosition(invariants.commits().termAt(index), index),
        invariants.commits().hashAt(index),
        simulation.configuration());
  }

  /** Records a snapshot without dropping any entries. */
  void compacted(SimulatedMember node, SnapshotDescriptor snapshot) {
    record(node, new RaftEvent.LogCompacted(snapshot, 1));
    settle(node);
  }

  // --- corrupting a member's disk

  LogBatch batch(long durableTerm, NodeId vote) {
    return new LogBatch(new HardState(durableTerm, vote), null, 0, List.of());
  }

  // --- forging a member's messages

  Envelope envelope(SimulatedMember from, SimulatedMember to, PeerMessage message) {
    return new Envelope(header(from, to, from.running().bootId(), to.running().bootId()), message);
  }

  Header header(SimulatedMember from, SimulatedMember to, long fromBootId, long toBootId) {
    return new Header(
        simulation.group(),
        from.id(),
        from.incarnation(),
        fromBootId,
        to.id(),
        to.incarnation(),
        toBootId);
  }

  void leaves(SimulatedMember from, SimulatedMember to, PeerMessage message) {
    invariants.leaves(from, envelope(from, to, message));
  }

  EntrySlice slice(long previousIndex, int entries) {
    List<LogEntry> made = new ArrayList<>();
    long hash = 1;
    for (int i = 1; i <= entries; i++) {
      LogEntry entry =
          LogEntry.following(hash, previousIndex + i, 1, LogEntry.Kind.COMMAND, new byte[8]);
      hash = entry.hash();
      made.add(entry);
    }
    return new EntrySlice(new LogPosition(previousIndex == 0 ? 0 : 1, previousIndex), 1, made);
  }
}
