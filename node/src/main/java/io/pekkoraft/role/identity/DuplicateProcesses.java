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
 * Detects that two processes use one member's id, as when its data directory was copied and both
 * copies run. Their promises may contradict each other, so neither is counted.
 *
 * <p>A late message of an earlier run looks the same as a second process. So a member that hears a
 * new boot id of a peer just after another one tells all members, and each passes that on to the
 * process of that peer that it reaches. A process answers that it is running after the other boot
 * ids have begun. If two processes say so of each other, they run at the same time: no reordering
 * of messages can cause that.
 *
 * <p>The doubt ends when so many members have heard only one process for some time that the other
 * could not form a majority. Silence on one side of a partition proves nothing.
 */
public final class DuplicateProcesses {
  /** A process that was silent for so many election timeouts has stopped. */
  private static final int SILENT_TIMEOUTS = 10;

  /**
   * A process that no member reaches cannot answer; it is told from late messages by patience
   * alone. No network keeps a message for so long.
   */
  private static final long LATEST_NANOS = 30_000_000_000L;

  /** A running process without a leader asks for an election within two election timeouts. */
  private static final int ALIVE_TIMEOUTS = 3;

  private final NodeContext node;
  private final PeerBootIds bootIds;
  private final Consumer<NodeId> onOutlived;
  private final long electionTimeoutNanos;
  private final Map<NodeId, KnownBootIds> names = new TreeMap<>();
  private long lookedNanos;

  // what this process was told of itself
  private boolean shared;
  private long toldNanos;
  private List<Long> answered = List.of();
  private long answeredNanos;
  private boolean stays;
  private boolean mustStop;
  private boolean leads;

  /**
   * @param onOutlived called with a peer that counts this process again after a duplicate has
   *     stopped
   */
  DuplicateProcesses(NodeContext node, PeerBootIds bootIds, Consumer<NodeId> onOutlived) {
    this.node = node;
    this.bootIds = bootIds;
    this.onOutlived = onOutlived;
    this.electionTimeoutNanos = node.settings().electionTimeoutNanos();
    this.lookedNanos = node.monotonicNanos();
    this.answeredNanos = lookedNanos - electionTimeoutNanos;
  }

  private long silentNanos() {
    return SILENT_TIMEOUTS * electionTimeoutNanos;
  }

  /** Two processes have this peer's name: neither is to be counted. */
  public boolean doubts(NodeId peer) {
    KnownBootIds known = names.isEmpty() ? null : names.get(peer);
    return known != null && known.isDoubted();
  }

  /** Another process has this one's name: others count neither. */
  public boolean isShared() {
    return shared;
  }

  /** True if the run before the present one may go on beside it. */
  boolean mayHaveTwo(NodeId peer) {
    return doubts(peer)
        || (bootIds.formerOf(peer) != Header.UNKNOWN_LIFE
            && node.monotonicNanos() - bootIds.formerHeardNanos(peer)
                < ALIVE_TIMEOUTS * electionTimeoutNanos);
  }

  // --- what is heard

  /**
   * A peer has spoken.
   *
   * @param changed whether it was another run that spoke before
   */
  void heard(NodeId peer, long bootId, boolean changed, long nowNanos) {
    KnownBootIds known = names.get(peer);
    if (known == null) {
      if (!changed || !mayHaveTwo(peer)) {
        return;
      }
      known = known(peer);
      known.heard(bootIds.formerOf(peer), bootIds.formerHeardNanos(peer), silentNanos());
    }
    boolean isBack = changed && known.lately(nowNanos, silentNanos()).contains(bootId);
    known.heard(bootId, nowNanos, silentNanos());
    if (changed && !known.isDoubted()) {
      if (known.isTwoProcesses(bootId, nowNanos, silentNanos(), LATEST_NANOS)) {
        doubt(peer, known);
      } else if (isBack && known.isTimeToAsk(bootId, nowNanos, electionTimeoutNanos / 2)) {
        toAllOthers(
            word(peer, known)); // what was said while the other one spoke may have missed it
      } else {
        tell(peer, known);
      }
    }
  }

  /**
   * A process has spoken as this peer that is not where the peer is known to be. It may be the
   * peer, which has moved: then the known one is silent. That is asked. If it answers, this one is
   * a copy.
   *
   * @return what to tell that process; null: nothing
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
    if (known.isNews(question, node.monotonicNanos(), electionTimeoutNanos / 2)) {
      node.sendToAnyProcess(peer, question);
    }
    return null;
  }

  private KnownBootIds known(NodeId peer) {
    return names.computeIfAbsent(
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
        onToldOfItself(from, heard);
      } else if (node.state().configuration().member(heard.member()) != null) {
        onBootIdsHeard(from, heard);
      }
    }
  }

  private void onBootIdsHeard(NodeId from, LivesHeard heard) {
    long now = node.monotonicNanos();
    NodeId peer = heard.member();
    KnownBootIds known = known(peer);
    known.testified(from, heard.lives(), now);
    if (known.isDoubted() || (heard.doubted() && heard.lives().size() > 1)) {
      known.end(heard.ending()); // a late word, once the doubt is over, ends nobody
    }
    if (heard.lives().size() > 1) {
      LivesHeard passedOn =
          new LivesHeard(node.state().term(), peer, heard.lives(), heard.doubted(), known.ending());
      if (known.isNews(passedOn, now, electionTimeoutNanos / 2)) {
        node.sendToAnyProcess(peer, passedOn);
      }
      if (heard.doubted() && !known.isDoubted()) {
        doubt(peer, known);
      }
    }
    if (heard.doubted() && !known.isDoubted()) {
      node.sendToAnyProcess(from, word(peer, known));
    }
  }

  private void onStillHere(NodeId peer, StillHere here) {
    KnownBootIds known = known(peer);
    long bootId = bootIds.of(peer);
    known.ranBeside(bootId, here.others());
    if (!known.isDoubted()
        && known.isTwoProcesses(bootId, node.monotonicNanos(), silentNanos(), LATEST_NANOS)) {
      doubt(peer, known);
    }
  }

  // --- what is said

  private LivesHeard word(NodeId peer, KnownBootIds known) {
    return new LivesHeard(
        node.state().term(),
        peer,
        known.lately(node.monotonicNanos(), silentNanos()),
        known.isDoubted(),
        known.ending());
  }

  private void tell(NodeId peer, KnownBootIds known) {
    LivesHeard word = word(peer, known);
    if (known.isNews(word, node.monotonicNanos(), electionTimeoutNanos / 2)) {
      toAllOthers(word);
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
      "Stop the one that should not run, and delete its data directory or rename it, so that it"
          + " does not start again. When you move a member, do so before the moved one starts";

  /** To be called often: looks once in an election timeout whether a doubt has ended. */
  public void look() {
    if (names.isEmpty() && !shared) {
      return;
    }
    long now = node.monotonicNanos();
    if (now - lookedNanos < electionTimeoutNanos) {
      return;
    }
    lookedNanos = now;
    shared &= now - toldNanos < silentNanos();
    for (Iterator<Map.Entry<NodeId, KnownBootIds>> it = names.entrySet().iterator();
        it.hasNext(); ) {
      Map.Entry<NodeId, KnownBootIds> name = it.next();
      KnownBootIds known = name.getValue();
      List<Long> lately = known.lately(now, silentNanos());
      if (known.isDoubted()) {
        if (known.isOneProcess(
            lately, this::areEnough, now, ALIVE_TIMEOUTS * electionTimeoutNanos)) {
          known.trust();
        }
        tell(name.getKey(), known);
      } else if (lately.size() <= 1 && !known.hasProof()) {
        it.remove();
      }
    }
  }

  /** Whether no majority is left without this member and these, the doubted name included. */
  private boolean areEnough(Set<NodeId> agreeing) {
    return !node.state()
        .configuration()
        .isMajority(voter -> !voter.equals(node.self()) && !agreeing.contains(voter));
  }

  /** Whether this node leads: of two others the leader says which one stays. */
  public void leads(boolean now) {
    leads = now;
  }

  /**
   * The leader says which of two processes has to stop: the one that came later. To be called with
   * each heartbeat, once it has led for so long that it would know what another leader has said.
   */
  public void decide() {
    long now = node.monotonicNanos();
    names.forEach(
        (peer, known) -> {
          if (known.isDoubted() && known.ending() == Header.UNKNOWN_LIFE) {
            known.end(known.laterOfTwo(now, ALIVE_TIMEOUTS * electionTimeoutNanos, LATEST_NANOS));
            tell(peer, known);
          }
        });
  }

  // --- what this process is told of itself

  /** Another process has this one's name, and the group has decided for that one. */
  public boolean mustStop() {
    return mustStop;
  }

  private void onToldOfItself(NodeId from, LivesHeard heard) {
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

  /** Why this process is not counted; empty if it is. */
  public String reason() {
    return shared
        ? "another process calls itself "
            + node.self()
            + " too, with this data directory or a copy of it: the other members ignore both. "
            + WHAT_TO_DO
        : "";
  }
}
