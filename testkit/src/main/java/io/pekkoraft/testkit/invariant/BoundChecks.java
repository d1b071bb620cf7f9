package io.pekkoraft.testkit.invariant;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.AcknowledgementSafety;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Checks the limits on uncommitted entries, message sizes and appends in flight (invariant I31).
 */
final class BoundChecks {

  /**
   * The appends that a leader has sent to one follower and that are not yet acknowledged. Each
   * append is represented by its last index.
   */
  private static final class Window {
    private final Deque<Long> ends = new ArrayDeque<>();
    private long term;
    private long acknowledged;

    /** The highest index in the acknowledgements that the leader has accepted and processed. */
    private long known;

    int sent(AppendEntries append) {
      if (term != append.term()) {
        term = append.term();
        acknowledged = 0;
        known = 0;
        ends.clear();
      }
      boolean contiguous = ends.isEmpty() || append.slice().previous().index() == ends.peekLast();
      boolean empty = append.slice().entries().isEmpty();
      if (!contiguous || empty) {
        ends.clear(); // the leader probes again, and forgets its appends in flight
      }
      if (!empty) {
        ends.addLast(append.slice().lastIndex());
      }
      return waiting();
    }

    /**
     * Returns the number of unacknowledged appends. An append that was just sent can already count
     * as acknowledged, because a probe to a restarted follower can repeat entries that the follower
     * acknowledged earlier.
     */
    private int waiting() {
      while (!ends.isEmpty() && ends.peekFirst() <= acknowledged) {
        ends.removeFirst();
      }
      return ends.size();
    }

    void acknowledged(PeerMessage answer) {
      if (answer.term() == term) {
        acknowledged = Math.max(acknowledged, AcknowledgementSafety.acknowledgedIndex(answer));
      }
    }

    void known(PeerMessage answer) {
      if (answer.term() == term) {
        known = Math.max(known, AcknowledgementSafety.acknowledgedIndex(answer));
      }
    }
  }

  private final Simulator simulation;
  private final Invariants invariants;
  private final Window[][] windows;

  BoundChecks(Simulator simulation, Invariants invariants) {
    this.simulation = simulation;
    this.invariants = invariants;
    int size = simulation.network().room();
    this.windows = new Window[size][size];
  }

  void started(SimulatedMember node) {
    for (int follower = 0; follower < windows.length; follower++) {
      windows[node.index()][follower] = new Window();
    }
  }

  // --- uncommitted entries

  void logChanged(SimulatedMember node, NodeState state) {
    if (!node.isLeader()) {
      return;
    }
    long bytes = uncommittedBytes(state);
    invariants.check(
        bytes <= simulation.settings().maxUncommittedBytes(),
        "I31 what waits to be committed is bounded",
        node,
        () -> bytes + " B");
  }

  /**
   * Counts only the entries of the current term, because the limit for older entries was enforced
   * by earlier leaders.
   */
  private static long uncommittedBytes(NodeState state) {
    RaftLog log = state.log();
    long bytes = 0;
    for (long i = log.lastIndex(); i > state.commitIndex(); i--) {
      LogEntry entry = log.entry(i);
      if (entry.term() != state.term()) {
        break;
      }
      bytes += entry.kind() == LogEntry.Kind.CONFIGURATION ? 0 : entry.payload().length;
    }
    return bytes;
  }

  // --- messages in flight

  /** Called before a leader handles a valid message. */
  void arrives(SimulatedMember node, SimulatedMember from, PeerMessage message) {
    windows[node.index()][from.index()].acknowledged(message);
  }

  /** Called after a leader has accepted a message. */
  void handled(SimulatedMember leader, SimulatedMember from, PeerMessage message) {
    windows[leader.index()][from.index()].known(message);
  }

  /**
   * Resets the newcomer's {@link Window}, because a newly admitted member has acknowledged nothing.
   */
  void admitted(SimulatedMember leader, SimulatedMember newcomer) {
    windows[leader.index()][newcomer.index()] = new Window();
  }

  void leaves(SimulatedMember node, Envelope envelope) {
    NodeSettings settings = simulation.settings();
    PeerMessage message = envelope.message();
    invariants.check(
        simulation.network().fits(message),
        "I31 a message fits into a frame",
        node,
        () -> message.getClass().getSimpleName());
    SimulatedMember to = simulation.member(envelope.header().to());
    if (message instanceof AppendEntries append && to != null) {
      Window window = windows[node.index()][to.index()];
      int inFlight = window.sent(append);
      invariants.check(
          append.slice().previous().index() >= window.known
              || simulation.network().copies().isAny(), // leaders ignore duplicate processes
          "conduct: what a follower has acknowledged is not sent again",
          node,
          () -> append.slice() + " to " + to.id() + ", which has " + window.known);
      invariants.check(
          inFlight <= settings.maxInflightAppends(),
          "I31 appends that wait for an answer are bounded",
          node,
          () -> inFlight + " to " + to.id());
      invariants.check(
          isSmall(append, settings),
          "I31 an append is bounded",
          node,
          () -> append.slice().toString());
    } else if (message instanceof InstallSnapshot || message instanceof SnapshotPart) {
      invariants.check(
          message.carriedBytes() <= settings.snapshotPartBytes(),
          "I31 a part of a snapshot is bounded",
          node,
          () -> message.carriedBytes() + " B");
    }
  }

  /**
   * Returns whether an append keeps to the size limits. An append with a single entry is exempt.
   */
  private static boolean isSmall(AppendEntries append, NodeSettings settings) {
    int entries = append.slice().entries().size();
    if (entries <= 1) {
      return true;
    }
    long bytes = 0;
    for (LogEntry entry : append.slice().entries()) {
      bytes += entry.payload().length;
    }
    return entries <= settings.maxAppendEntries() && bytes <= settings.maxAppendBytes();
  }
}
