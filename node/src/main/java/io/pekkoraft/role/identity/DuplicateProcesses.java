package io.pekkoraft.role.identity;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage.AboutNamesakes;
import io.pekkoraft.message.PeerMessage.LivesHeard;
import io.pekkoraft.message.PeerMessage.StillHere;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.PeerBootIds;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects two processes that use the same member id, for example after a data directory was copied.
 * Their votes and acknowledgements may conflict, so the id is then <em>in doubt</em>, and neither
 * process counts towards a majority. The leader stops the process that appeared later.
 *
 * <p>A late message from an earlier run looks like a second process. To tell the two cases apart, a
 * member that sees two boot ids of a peer in quick succession reports them to all members, which
 * forward the report to that peer. Each of the peer's processes that receives the report then
 * confirms that it is still running, although the other process has started. If both processes
 * confirm this, they run concurrently, because reordered messages cannot produce both
 * confirmations.
 *
 * <p>The doubt ends when enough members have heard from only one of the processes for some time.
 * Enough means that the other process could not form a majority without one of these members. Fewer
 * members prove nothing, because the other process may be running beyond a network partition.
 */
public final class DuplicateProcesses {
  /** A process counts as stopped after this many election timeouts of silence. */
  private static final int SILENT_TIMEOUTS = 10;

  /**
   * The longest assumed network delay. A duplicate process that can send but not receive never
   * confirms a report. Such a duplicate is detected only when messages of both processes keep
   * arriving for longer than this delay.
   */
  private static final long MAX_DELAY_NANOS = 30_000_000_000L;

  /**
   * A live process sends a message within this many election timeouts. Even without a leader, it
   * starts a pre-vote after at most two timeouts.
   */
  private static final int ALIVE_TIMEOUTS = 3;

  private final NodeContext node;
  private final PeerBootIds bootIds;
  private final Consumer<NodeId> onOutlived;
  private final long electionTimeoutNanos;
  private final Map<NodeId, KnownBootIds> byPeer = new TreeMap<>();
  private long checkedNanos;

  // State from reports about this member's own id.
  private boolean shared;
  private long toldNanos;
  private List<Long> answered = List.of();
  private long answeredNanos;
  private boolean stays;
  private boolean mustStop;
  private boolean leads;

  /**
   * @param onOutlived called for each peer that trusts this process again after a duplicate of this
   *     process has stopped
   */
  DuplicateProcesses(NodeContext node, PeerBootIds bootIds, Consumer<NodeId> onOutlived) {
    this.node = node;
    this.bootIds = bootIds;
    this.onOutlived = onOutlived;
    this.electionTimeoutNanos = node.settings().electionTimeoutNanos();
    this.checkedNanos = node.monotonicNanos();
    this.answeredNanos = checkedNanos - electionTimeoutNanos;
  }

  private long silentNanos() {
    return SILENT_TIMEOUTS * electionTimeoutNanos;
  }

  /** Returns whether two processes use this peer's id, so that neither may be counted. */
  public boolean doubts(NodeId peer) {
    KnownBootIds known = byPeer.isEmpty() ? null : byPeer.get(peer);
    return known != null && known.isDoubted();
  }

  /** Returns whether another process uses this member's own id. */
  public boolean isShared() {
    return shared;
  }

  /** Returns whether the peer's previous process may still be running beside its current one. */
  boolean mayHaveTwo(NodeId peer) {
    return doubts(peer)
        || (bootIds.formerOf(peer) != Header.UNKNOWN_LIFE
            && node.monotonicNanos() - bootIds.formerHeardNanos(peer)
                < ALIVE_TIMEOUTS * electionTimeoutNanos);
  }

  // --- incoming messages

  /**
   * Records a message from a peer.
   *
   * @param changed whether the peer's previous message had a different boot id
   */
  void heard(NodeId peer, long bootId, boolean changed, long nowNanos) {
    KnownBootIds known = byPeer.get(peer);
    if (known == null) {
      if (!changed || !mayHaveTwo(peer)) {
        return;
      }
      known = known(peer);
      known.heard(bootIds.formerOf(peer), bootIds.formerHeardNanos(peer), silentNanos());
    }
    boolean isBack = changed && known.recent(nowNanos, silentNanos()).contains(bootId);
    known.heard(bootId, nowNanos, silentNanos());
    if (changed && !known.isDoubted()) {
      if (known.isTwoProcesses(bootId, nowNanos, silentNanos(), MAX_DELAY_NANOS)) {
        doubt(peer, known);
      } else if (isBack && known.isTimeToAsk(bootId, nowNanos, electionTimeoutNanos / 2)) {
        // Repeat the report, because the earlier one may have reached only the other process.
        toAllOthers(report(peer, known));
      } else {
        tell(peer, known);
      }
    }
  }

  /**
   * Handles a message that carries a peer's id but comes from an unexpected address. This method
   * probes the process that is already known under that id. If that process stays silent, the peer
   * may have moved. If it replies, the new process is a duplicate.
   *
   * @return the reply to the new process, or null
   */
  @Nullable LivesHeard heardElsewhere(NodeId peer, long bootId) {
    long present = bootIds.of(peer);
    if (present == Header.UNKNOWN_LIFE || present == bootId) {
      return null;
    }
    KnownBootIds known = known(peer);
    known.heard(bootId, node.monotonicNanos(), silentNanos());
    boolean decides = leads || peer.equals(node.contact().leaderOf(node.state().term()));
    if (decides && known.hasRunBeside(present, bootId)) {
      return new LivesHeard(node.state().term(), peer, List.of(present, bootId), true, bootId);
    }
    LivesHeard question =
        new LivesHeard(node.state().term(), peer, List.of(present, bootId), known.isDoubted());
    if (known.shouldSend(question, node.monotonicNanos(), electionTimeoutNanos / 2)) {
      node.sendToAnyProcess(peer, question);
    }
    return null;
  }

  private KnownBootIds known(NodeId peer) {
    return byPeer.computeIfAbsent(
        peer,
        unknown -> {
          KnownBootIds known = new KnownBootIds();
          if (bootIds.formerOf(peer) != Header.UNKNOWN_LIFE) {
            known.heard(bootIds.formerOf(peer), bootIds.formerHeardNanos(peer), silentNanos());
          }
          if (bootIds.of(peer) != Header.UNKNOWN_LIFE) {
            known.heard(bootIds.of(peer), bootIds.heardNanos(peer), silentNanos());
          }
          return known;
        });
  }

  public void on(NodeId from, AboutNamesakes message) {
    if (message instanceof StillHere here) {
      onStillHere(from, here);
    } else if (message instanceof LivesHeard heard) {
      if (heard.member().equals(node.self())) {
        onReportAboutSelf(from, heard);
      } else if (node.state().configuration().member(heard.member()) != null) {
        onBootIdsHeard(from, heard);
      }
    }
  }

  private void onBootIdsHeard(NodeId from, LivesHeard heard) {
    long now = node.monotonicNanos();
    NodeId peer = heard.member();
    KnownBootIds known = known(peer);
    known.recordReport(from, heard.lives(), now);
    if (known.isDoubted() || (heard.doubted() && heard.lives().size() > 1)) {
      known.end(heard.ending()); // only during a doubt, so that a late report cannot stop a process
    }
    if (heard.lives().size() > 1) {
      LivesHeard passedOn =
          new LivesHeard(node.state().term(), peer, heard.lives(), heard.doubted(), known.ending());
      if (known.shouldSend(passedOn, now, electionTimeoutNanos / 2)) {
        node.sendToAnyProcess(peer, passedOn);
      }
      if (heard.doubted() && !known.isDoubted()) {
        doubt(peer, known);
      }
    }
    if (heard.doubted() && !known.isDoubted()) {
      node.sendToAnyProcess(from, report(peer, known));
    }
  }

  private void onStillHere(NodeId peer, StillHere here) {
    KnownBootIds known = known(peer);
    long bootId = bootIds.of(peer);
    known.ranBeside(bootId, here.others());
    if (!known.isDoubted()
        && known.isTwoProcesses(bootId, node.monotonicNanos(), silentNanos(), MAX_DELAY_NANOS)) {
      doubt(peer, known);
    }
  }

  // --- outgoing reports

  private LivesHeard report(NodeId peer, KnownBootIds known) {
    return new LivesHeard(
        node.state().term(),
        peer,
        known.recent(node.monotonicNanos(), silentNanos()),
        known.isDoubted(),
        known.ending());
  }

  private void tell(NodeId peer, KnownBootIds known) {
    LivesHeard report = report(peer, known);
    if (known.shouldSend(report, node.monotonicNanos(), electionTimeoutNanos / 2)) {
      toAllOthers(report);
    }
  }

  private void toAllOthers(AboutNamesakes message) {
    for (NodeId other : node.state().configuration().others(node.self())) {
      node.sendToAnyProcess(other, message);
    }
  }

  private void doubt(NodeId peer, KnownBootIds known) {
    known.doubt();
    bootIds.forgetPromises(peer);
    node.observer()
        .alarm(
            "two processes call themselves "
                + peer
                + " and have one data directory, or a copy of it. Neither is counted until one of"
                + " them has been silent for "
                + silentNanos() / 1_000_000
                + " ms. "
                + WHAT_TO_DO);
    tell(peer, known);
  }

  private static final String WHAT_TO_DO =
      "Stop the one that should not run, and rename its data directory, so that it"
          + " does not start again. To move a member, do this before you start the copy";

  /**
   * Checks whether any doubt has ended, at most once per election timeout. Call this frequently.
   */
  public void check() {
    if (byPeer.isEmpty() && !shared) {
      return;
    }
    long now = node.monotonicNanos();
    if (now - checkedNanos < electionTimeoutNanos) {
      return;
    }
    checkedNanos = now;
    shared &= now - toldNanos < silentNanos();
    for (Iterator<Map.Entry<NodeId, KnownBootIds>> it = byPeer.entrySet().iterator();
        it.hasNext(); ) {
      Map.Entry<NodeId, KnownBootIds> name = it.next();
      KnownBootIds known = name.getValue();
      List<Long> recent = known.recent(now, silentNanos());
      if (known.isDoubted()) {
        if (known.isOneProcess(
            recent, this::areEnough, now, ALIVE_TIMEOUTS * electionTimeoutNanos)) {
          known.trust();
        }
        tell(name.getKey(), known);
      } else if (recent.size() <= 1 && !known.hasProof()) {
        it.remove();
      }
    }
  }

  /**
   * Returns whether every possible majority includes this member or one of the members in {@code
   * agreeing}, which also hear only one process.
   */
  private boolean areEnough(Set<NodeId> agreeing) {
    return !node.state()
        .configuration()
        .isMajority(voter -> !voter.equals(node.self()) && !agreeing.contains(voter));
  }

  /** Sets whether this member is the leader, which chooses between duplicate processes. */
  public void leads(boolean now) {
    leads = now;
  }

  /**
   * Orders the later of two duplicate processes to stop. The leader calls this at each heartbeat,
   * but only after it has led long enough to learn whether an earlier leader has already chosen a
   * process to stop.
   */
  public void decide() {
    long now = node.monotonicNanos();
    byPeer.forEach((peer, known) -> {
      if (known.isDoubted() && known.ending() == Header.UNKNOWN_LIFE) {
        known.end(known.laterOfTwo(now, ALIVE_TIMEOUTS * electionTimeoutNanos, MAX_DELAY_NANOS));
        tell(peer, known);
      }
    });
  }

  // --- reports about this member's own id

  /**
   * Returns whether this process must stop, because the group has chosen to keep another process
   * with this member's id.
   */
  public boolean mustStop() {
    return mustStop;
  }

  private void onReportAboutSelf(NodeId from, LivesHeard heard) {
    long now = node.monotonicNanos();
    long own = node.identity().bootId();
    if (heard.ending() == own) {
      mustStop = true;
      shared = false;
      return;
    }
    stays |= heard.ending() != Header.UNKNOWN_LIFE && heard.lives().contains(own);
    List<Long> others = heard.lives().stream().filter(bootId -> bootId != own).toList();
    if (heard.doubted()) {
      toldNanos = now;
      if (!shared) {
        shared = true;
        node.observer().alarm(reason());
      }
    } else if (others.isEmpty()) {
      shared = false;
      if (stays) {
        onOutlived.accept(from);
      }
      return;
    }
    if (!others.equals(answered) || now - answeredNanos >= electionTimeoutNanos / 2) {
      answered = others;
      answeredNanos = now;
      toAllOthers(new StillHere(node.state().term(), others));
    }
  }

  /** Explains why this process is not counted. Returns an empty string if it is counted. */
  public String reason() {
    return shared
        ? "another process calls itself "
            + node.self()
            + " too, with this data directory or a copy of it: the other members ignore both. "
            + WHAT_TO_DO
        : "";
  }
}
