package io.pekkoraft.role.identity;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AboutNamesakes;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.role.context.PeerBootIds;
import io.pekkoraft.rules.IdentityRule;
import io.pekkoraft.rules.LossRule;
import io.pekkoraft.state.NodeState;
import java.util.function.Consumer;

/**
 * The first check on each incoming message: it must be addressed to this process, and come from a
 * member of this group that has no duplicate process. {@link IdentityRule} makes the decision, and
 * this class keeps the state that the rule needs.
 */
public final class PeerCheck {
  private final NodeContext node;
  private final NodePorts ports;
  private final PeerBootIds bootIds;
  private final DuplicateProcesses duplicates;
  private final StaleDiskCheck staleDisk;
  private final OlderPeers olderPeers;

  public PeerCheck(NodeContext node, NodePorts ports) {
    this.node = node;
    this.ports = ports;
    this.bootIds = node.bootIds();
    this.duplicates = new DuplicateProcesses(node, bootIds, peer -> staleDisk().outlives(peer));
    this.staleDisk = new StaleDiskCheck(node, ports.origin(), bootIds, duplicates);
    this.olderPeers = new OlderPeers(node);
  }

  public DuplicateProcesses duplicates() {
    return duplicates;
  }

  public StaleDiskCheck staleDisk() {
    return staleDisk;
  }

  public OlderPeers olderPeers() {
    return olderPeers;
  }

  /**
   * Returns whether a message is to be handled. A member that has started on an {@linkplain
   * StaleDiskCheck old copy of its disk} handles only the messages that detect duplicate processes.
   *
   * @param onRestart called before this method returns, if the sender's boot id has changed since
   *     its last message
   */
  public boolean admit(Envelope envelope, Consumer<NodeId> onRestart) {
    Header header = envelope.header();
    NodeId from = header.from();
    PeerMessage message = envelope.message();
    IdentityRule.Verdict verdict = decide(header, message);
    boolean accepted = verdict == IdentityRule.Verdict.ACCEPT;
    ports.heard(envelope, accepted, node.state().commitIndex());
    olderPeers.heard(from, verdict);
    boolean forEarlierRun = verdict == IdentityRule.Verdict.OTHER_LIFE;
    boolean restarted = false;
    if (accepted || forEarlierRun || verdict == IdentityRule.Verdict.TWO_PROCESSES) {
      long now = node.monotonicNanos();
      restarted =
          bootIds.heard(from, header.fromIncarnation(), header.fromLife(), header.features(), now);
      duplicates.heard(from, header.fromLife(), restarted, now);
    }
    if (!accepted) {
      node.observer().dropped(header, message, verdict);
      if (forEarlierRun && !message.answers()) {
        bootIds.spoke(from);
        node.send(from, new PeerMessage.OtherLife(node.state().term()));
      }
      return false;
    }
    bootIds.spoke(from);
    LogPosition promised = LossRule.promisedBy(message);
    if (!promised.equals(LogPosition.ZERO)) {
      bootIds.promised(from, promised);
    }
    if (restarted) {
      onRestart.accept(from);
    }
    return !staleDisk.isOlder() || message instanceof AboutNamesakes;
  }

  private IdentityRule.Verdict decide(Header header, PeerMessage message) {
    NodeState state = node.state();
    boolean doubted = duplicates.doubts(header.from());
    boolean introduced =
        bootIds.isIntroduced(
            header.from(), header.fromIncarnation(), state.configurationPosition());
    return IdentityRule.decide(
        header, message, node.ownHeader(), state.configuration(), introduced, doubted);
  }

  /** Returns whether the sender of an admitted message knew this process's boot id. */
  public static boolean namesBootId(Header header) {
    return header.toLife() != Header.UNKNOWN_LIFE;
  }

  /**
   * Handles a message that carries a member's id but comes from an unexpected address. The message
   * is used only to detect duplicate processes.
   */
  public void saidElsewhere(NodeCommand.SaidElsewhere said) {
    Header header = said.header();
    NodeId member = header.from();
    if (header.group().equals(node.identity().group())
        && header.to().equals(node.self())
        && !member.equals(node.self())
        && node.state().configuration().has(member, header.fromIncarnation())) {
      PeerMessage answer = duplicates.heardElsewhere(member, header.fromLife());
      if (answer != null) {
        said.back().accept(new Envelope(node.headerTo(member, Header.UNKNOWN_LIFE), answer));
      }
    }
  }

  // --- validity of acknowledgements

  /** Returns whether two processes use this peer's id, so that neither is counted. */
  public boolean doubts(NodeId peer) {
    return duplicates.doubts(peer);
  }

  /**
   * Returns whether this member knows the peer's current start number, which grows with each start
   * of the peer (see {@link StaleDiskCheck}). The peer's acknowledgements count only if the number
   * is known. Without it, this member could not detect that the peer later restarts on an old copy
   * of its disk.
   */
  public boolean knowsStartOf(NodeId peer) {
    return bootIds.isNumbered(peer);
  }

  // --- peers with different configurations

  /** Tells a peer that this node is a member, in case the peer has missed the membership change. */
  public void introduceTo(NodeId peer) {
    NodeState state = node.state();
    if (!state.configurationPosition().equals(LogPosition.ZERO)) {
      node.send(peer, new PeerMessage.Introduction(state.term(), state.configurationPosition()));
    }
  }

  /** Records a peer's claim to be a member of the configuration at this position. */
  public void introduced(NodeId peer, LogPosition members) {
    bootIds.introduced(peer, bootIds.incarnationOf(peer), members);
  }

  /**
   * Accepts messages from a member that the leader has named as a source of snapshots, even if that
   * member has not yet introduced itself (see {@link #introduceTo}).
   */
  public void vouchedFor(NodeId member, long incarnation) {
    NodeState state = node.state();
    if (!state.configuration().has(member, incarnation)
        && !bootIds.isIntroduced(member, incarnation, state.configurationPosition())) {
      bootIds.introduced(member, incarnation, state.configurationPosition());
    }
  }

  /** Notifies a peer if it is not in the committed configuration. */
  public void tellIfRemoved(NodeId peer) {
    NodeState state = node.state();
    if (!state.committedConfiguration().has(peer, bootIds.incarnationOf(peer))) {
      node.send(peer, new PeerMessage.Removed(state.term(), state.committed()));
    }
  }
}
