package io.pekkoraft.role.identity;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.MemberStart;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.Acknowledged;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.PeerBootIds;
import io.pekkoraft.rules.LossRule;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects that this member has started on an old copy of its disk. After a start it greets the
 * others, and each answers with what it knows of the member's earlier starts. A disk that is behind
 * those answers is an old copy.
 *
 * <p>Starts are numbered. A member records its number once another member has found nothing wrong,
 * and then the others record it. So an old copy is detected even after all members have restarted.
 *
 * <p>On an old copy this member handles only the messages that detect duplicate processes, because
 * a duplicate may have made the promises that are missing here. If none is found after a while, the
 * disk is given up.
 */
public final class StaleDiskCheck {
  /** By then two processes of one name are known to all. */
  private static final int PATIENCE_TIMEOUTS = 3;

  private final NodeContext node;
  private final PeerBootIds bootIds;
  private final DuplicateProcesses duplicates;
  private final Set<NodeId> answered = new HashSet<>();
  private boolean fresh;
  private LogPosition recovered = LogPosition.ZERO;
  private long recoveredStart;
  private long start;
  private boolean begun;
  private boolean announced;
  private boolean outlives;
  private long askedNanos;
  private boolean older;
  private long olderSinceNanos;

  StaleDiskCheck(NodeContext node, PeerBootIds bootIds, DuplicateProcesses duplicates) {
    this.node = node;
    this.bootIds = bootIds;
    this.duplicates = duplicates;
  }

  /**
   * This start begins with what the disk has.
   *
   * @param isFresh true if there was nothing on it, and never has been
   */
  public void recovered(boolean isFresh) {
    fresh = isFresh;
    recovered = new LogPosition(node.state().term(), node.state().log().lastIndex());
    recoveredStart = startOnDisk();
    start = LossRule.nextStart(recoveredStart, node.identity().bootId());
  }

  private long startOnDisk() {
    return node.durableHardState().startOf(node.self(), node.identity().incarnation());
  }

  /**
   * Tells all other members of this start, unless it is the first. A second process with this name
   * is noticed sooner that way.
   */
  public void greetAll() {
    if (!fresh) {
      node.sendToOthers(new PeerMessage.OtherLife(node.state().term()));
    }
  }

  /**
   * Asks a peer what it knows of earlier starts of this member, unless it has said so already. It
   * may not have run when this member started, or may have been cut off.
   *
   * @return true if it was asked, and its answer will count
   */
  public boolean greetUnanswered(NodeId peer) {
    boolean mustAsk = !fresh && !answered.contains(peer);
    if (mustAsk) {
      node.send(peer, new PeerMessage.OtherLife(node.state().term()));
    }
    return mustAsk && node.state().configuration().has(peer, bootIds.incarnationOf(peer));
  }

  /** Tells a peer that has restarted what its earlier starts have promised. */
  public void remind(NodeId peer) {
    NodeState state = node.state();
    LogPosition committed = state.committed();
    LogPosition heard = state.heardCommitted();
    node.send(
        peer,
        new Acknowledged(
            state.term(),
            bootIds.promisedBefore(peer),
            heard.compareTo(committed) > 0 ? heard : committed,
            state.hardState().startOf(peer, bootIds.incarnationOf(peer)),
            startOnDisk()));
  }

  /** A peer says which start it is in, and what it knows of earlier starts of this member. */
  public void onAcknowledged(NodeId from, Acknowledged known) {
    node.state().heardCommitted(known.committed());
    recordStartOf(from, known.ownStart());
    compare(from, known);
  }

  /**
   * @param number of the peer's start; 0 if it has none on its disk yet
   */
  private void recordStartOf(NodeId peer, long number) {
    if (number > 0) {
      bootIds.numbered(peer);
    }
    long incarnation = bootIds.incarnationOf(peer);
    if (number > node.state().hardState().startOf(peer, incarnation)) {
      node.record(new RaftEvent.StartKnown(new MemberStart(peer, incarnation, number)));
    }
  }

  /** Only a peer's first answer counts: a later one may be about another process of this name. */
  private void compare(NodeId from, Acknowledged known) {
    if (outlives) {
      claim(from, known.knownStart());
      return;
    }
    if (!answered.add(from)) {
      return;
    }
    boolean newerStart =
        LossRule.isLater(known.knownStart(), recoveredStart) && known.knownStart() != start;
    if (newerStart || LossRule.isOlder(recovered, known.promised())) {
      if (!older) {
        older = true;
        olderSinceNanos = node.monotonicNanos();
      }
    } else if (!begun && !fresh) {
      begun = true;
      node.record(
          new RaftEvent.StartKnown(
              new MemberStart(node.self(), node.identity().incarnation(), start)));
    }
  }

  /**
   * Another process of this member's name had to stop, and this peer counts the member again. It
   * may know a later start of that one than this: from now on this one is the newest.
   */
  void outlives(NodeId peer) {
    outlives = true;
    node.send(peer, new PeerMessage.OtherLife(node.state().term()));
  }

  /**
   * The leader asks for the number of this start. A first start has none, and is asked only after
   * another process was heard under its name. It takes one now, or it would never count again.
   */
  public void askedByLeader(NodeId leader) {
    long now = node.monotonicNanos();
    boolean waitsForAnswer = outlives && now - askedNanos < node.settings().electionTimeoutNanos();
    if (fresh && startOnDisk() == 0 && !waitsForAnswer) {
      askedNanos = now;
      outlives(leader);
    }
  }

  private void claim(NodeId from, long known) {
    if (known > startOnDisk() || startOnDisk() == 0) {
      start = LossRule.nextStart(known, node.identity().bootId());
      announced = false;
      node.record(
          new RaftEvent.StartKnown(
              new MemberStart(node.self(), node.identity().incarnation(), start)));
    } else if (known < startOnDisk()) { // or two such members would answer each other for ever
      remind(from);
    }
  }

  /** All others are told the number of this start as soon as it cannot be forgotten. */
  public void persisted() {
    if (!announced && start != 0 && startOnDisk() == start) {
      announced = true;
      node.state().configuration().others(node.self()).forEach(this::remind);
    }
  }

  public boolean isOlder() {
    if (older && duplicates.isShared()) {
      older = false; // what the other process has promised says nothing of this one's disk
    }
    return older;
  }

  /** How long to wait before the disk is given up. */
  public long patienceNanos() {
    return PATIENCE_TIMEOUTS * node.settings().electionTimeoutNanos()
        - (node.monotonicNanos() - olderSinceNanos);
  }

  /** Why this member takes no part; empty if it does. */
  public String reason() {
    return isOlder()
        ? "the disk of this member is an older copy: it ends at "
            + recovered
            + ", and other members remember a later state of this one"
        : "";
  }
}
