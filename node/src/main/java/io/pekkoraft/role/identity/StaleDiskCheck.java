package io.pekkoraft.role.identity;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.MemberStart;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.Acknowledged;
import io.pekkoraft.role.context.DiskOrigin;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.PeerBootIds;
import io.pekkoraft.rules.LossRule;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects that this member has started on an old copy of its disk. After a start the member
 * contacts its peers, and each peer replies with its record of the member's earlier runs. A disk
 * that is behind such a record is stale.
 *
 * <p>Only a leader sees the acknowledgements, and it forgets them when it restarts. So each member
 * also has a <em>start number</em>, which its peers store. The member takes a greater number at
 * each start, once a peer's reply has shown no problem, and again every few seconds while its log
 * grows. A disk is stale if a peer has stored a greater number of an earlier run than the disk has.
 * A crash cannot cause that, because a number is announced only when it is durable.
 *
 * <p>A restarted member neither votes for a peer nor counts that peer's pre-vote before the peer
 * has replied. So an old copy does not elect a leader together with a member that can recognize it.
 *
 * <p>A disk can also look stale because a duplicate process, which runs with the same member id,
 * has acknowledged data that this disk lacks. So a member with a stale disk waits for a while, and
 * handles only the messages that detect duplicates. If no duplicate is found, the member is
 * dismissed from the group.
 *
 * <p>The check has a gap: a peer that has heard no number since the copy was made cannot recognize
 * the copy. {@link CopiedDisk} closes that gap if the copy was made file by file.
 */
public final class StaleDiskCheck {
  /** The number of election timeouts after which all members would know of a duplicate process. */
  private static final int PATIENCE_TIMEOUTS = 3;

  /** The least number of election timeouts between two renewals of the start number. */
  private static final int RENEWAL_TIMEOUTS = 10;

  private final NodeContext node;
  private final DiskOrigin origin;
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
  private long renewedNanos;
  private long renewedIndex;

  StaleDiskCheck(
      NodeContext node, DiskOrigin origin, PeerBootIds bootIds, DuplicateProcesses duplicates) {
    this.node = node;
    this.origin = origin;
    this.bootIds = bootIds;
    this.duplicates = duplicates;
  }

  /**
   * Notes the state that was read from disk at startup.
   *
   * @param isFresh true if this member has never stored anything
   */
  public void recovered(boolean isFresh) {
    fresh = isFresh;
    recovered = new LogPosition(node.state().term(), node.state().log().lastIndex());
    recoveredStart = startOnDisk();
    start = LossRule.nextStart(recoveredStart, node.identity().bootId());
    renewedNanos = node.monotonicNanos();
    renewedIndex = recovered.index();
  }

  private long startOnDisk() {
    return node.durableHardState().startOf(node.self(), node.identity().incarnation());
  }

  /**
   * Announces this start to all peers, unless it is the member's first start. The announcement also
   * lets the peers notice a duplicate process sooner.
   */
  public void greetAll() {
    if (!fresh) {
      node.sendToOthers(new PeerMessage.OtherLife(node.state().term()));
    }
  }

  /**
   * Asks a peer about this member's earlier runs, unless it has already replied. The peer may have
   * been down or unreachable when this member started.
   *
   * @return true if a request was sent and the peer is a member of the current configuration
   */
  public boolean greetUnanswered(NodeId peer) {
    boolean mustAsk = awaits(peer);
    if (mustAsk) {
      node.send(peer, new PeerMessage.OtherLife(node.state().term()));
    }
    return mustAsk && node.state().configuration().has(peer, bootIds.incarnationOf(peer));
  }

  /** Returns whether this member has restarted, and lacks the peer's record of its earlier runs. */
  public boolean awaits(NodeId peer) {
    return !fresh && !answered.contains(peer) && !peer.equals(node.self());
  }

  /** Tells a restarted peer how much of the log its earlier runs have acknowledged. */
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

  /**
   * Handles a peer's reply, which contains the peer's start number and its record of this member's
   * earlier runs.
   */
  public void onAcknowledged(NodeId from, Acknowledged known) {
    node.state().heardCommitted(known.committed());
    recordStartOf(from, known.ownStart());
    compare(from, known);
  }

  /**
   * @param number the peer's start number, or 0 if it has not stored one yet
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

  /**
   * Compares this member's disk with a peer's record of its earlier runs. Only the peer's first
   * reply counts, because a later one may describe a duplicate of this process.
   */
  private void compare(NodeId from, Acknowledged known) {
    boolean isFirst = answered.add(from);
    if (outlives) {
      claim(from, known.knownStart());
      return;
    }
    if (!isFirst) {
      return;
    }
    boolean newerStart =
        LossRule.isLater(known.knownStart(), recoveredStart)
            && !LossRule.isOfRun(known.knownStart(), node.identity().bootId());
    if (newerStart || LossRule.isOlder(recovered, known.promised())) {
      if (!older) {
        older = true;
        olderSinceNanos = node.monotonicNanos();
      }
    } else if (!begun && !fresh) {
      begun = true;
      take(start);
    } else if (announced && known.knownStart() < startOnDisk()) {
      remind(from);
    }
  }

  /**
   * Called when a duplicate of this process has been stopped, and the peer trusts this member
   * again. The peer may have stored a higher start number from the duplicate. This process asks for
   * that number, and then chooses a greater one.
   */
  void outlives(NodeId peer) {
    outlives = true;
    node.send(peer, new PeerMessage.OtherLife(node.state().term()));
  }

  /**
   * Handles the leader's request for the start number. A member begins its first run without a
   * number. In that run, the leader asks for one only if another process has used the member's id.
   * The member then chooses a number, because its acknowledgements would otherwise never count
   * again.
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
      // A renewal with a greater number may be on its way to the disk.
      take(Math.max(start, LossRule.nextStart(known, node.identity().bootId())));
    } else if (known
        < startOnDisk()) { // an equal number gets no reply, or the exchange might never end
      remind(from);
    }
  }

  private void take(long number) {
    start = number;
    announced = false;
    node.record(
        new RaftEvent.StartKnown(
            new MemberStart(node.self(), node.identity().incarnation(), number)));
  }

  /**
   * Takes a greater start number if the log has grown, which lets every peer recognize the copies
   * that were made before. Called periodically, but not during an election, in which the write
   * would delay the votes on a slow disk.
   */
  public void renewIfDue() {
    long last = node.state().log().lastIndex();
    if (last == renewedIndex || !(fresh || begun) || older || duplicates.isShared()) {
      return;
    }
    long now = node.monotonicNanos();
    if (now - renewedNanos >= RENEWAL_TIMEOUTS * node.settings().electionTimeoutNanos()
        && !node.state().configuration().others(node.self()).isEmpty()) {
      renewedNanos = now;
      renewedIndex = last;
      origin.logGrew(now);
      take(LossRule.nextStart(start, node.identity().bootId()));
    }
  }

  /** Announces the start number to all peers as soon as it is durable. */
  public void persisted() {
    if (!announced && start != 0 && startOnDisk() == start) {
      announced = true;
      node.state().configuration().others(node.self()).forEach(this::announceTo);
    }
  }

  /**
   * An announcement must name the peer's boot id, which two followers may never have told each
   * other. This member then asks first, and {@link #compare} announces the number after the reply.
   */
  private void announceTo(NodeId peer) {
    if (PeerCheck.namesBootId(node.headerTo(peer, node.bootIdOf(peer)))) {
      remind(peer);
    } else {
      node.send(peer, new PeerMessage.OtherLife(node.state().term()));
    }
  }

  public boolean isOlder() {
    if (older && duplicates.isShared()) {
      older = false; // a duplicate's acknowledgements say nothing about this disk
    }
    return older;
  }

  /** Returns the time that is left before a member with a stale disk is dismissed. */
  public long patienceNanos() {
    return PATIENCE_TIMEOUTS * node.settings().electionTimeoutNanos()
        - (node.monotonicNanos() - olderSinceNanos);
  }

  /** Describes the stale disk, or returns an empty string if the disk is not stale. */
  public String reason() {
    return isOlder()
        ? "the disk of this member is an older copy: it ends at "
            + recovered
            + ", but other members have seen newer data from this member"
        : "";
  }
}
