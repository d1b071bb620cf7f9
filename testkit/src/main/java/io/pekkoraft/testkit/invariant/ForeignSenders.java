package io.pekkoraft.testkit.invariant;

import io.pekkoraft.log.Member;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;

/**
 * Decides, from the simulator's own knowledge, whether a message comes from outside the group or is
 * meant for another member.
 */
final class ForeignSenders {
  private ForeignSenders() {}

  /**
   * Returns whether the receiver must ignore the message. That is the case if the message names
   * another group, the wrong incarnation of its sender or receiver, or a sender that was never a
   * member. As an exception, a vote request is allowed from a sender that the receiver does not
   * know. Boot ids are not checked here.
   */
  static boolean isForeign(Simulator simulation, SimulatedMember node, Envelope envelope) {
    Header header = envelope.header();
    if (!header.group().equals(simulation.group())
        || !header.to().equals(node.id())
        || header.toIncarnation() != node.incarnation()) {
      return true;
    }
    boolean asksForVote =
        envelope.message() instanceof PeerMessage.PreVoteRequest
            || envelope.message() instanceof PeerMessage.VoteRequest;
    NodeState receiver = node.known();
    Member known = receiver == null ? null : receiver.configuration().member(header.from());
    if (known == null ? asksForVote && receiver != null : isOf(header, known)) {
      return false;
    }
    if (known != null) {
      // The receiver's configuration may be out of date, so it may accept a newer incarnation of
      // the sender if the group has admitted that incarnation.
      return header.fromIncarnation() < known.incarnation()
          || !Invariants.of(simulation)
              .commits()
              .hasBeenMember(known.id(), header.fromIncarnation());
    }
    SimulatedMember sender = simulation.member(header.from());
    return sender == null || !isOf(header, sender.member());
  }

  private static boolean isOf(Header header, Member member) {
    return header.fromIncarnation() == member.incarnation();
  }
}
