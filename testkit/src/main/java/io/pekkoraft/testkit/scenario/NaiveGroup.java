package io.pekkoraft.testkit.scenario;

import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.Invariants;
import org.jspecify.annotations.Nullable;

/**
 * Disables pre-vote or leader stickiness in a simulated group, so that scenarios can show why they
 * are needed. The production code is unchanged: this class only fakes the members' incoming
 * messages and clocks.
 */
final class NaiveGroup {
  private final Simulator simulation;
  private boolean preVote = true;
  private boolean sticky = true;
  private @Nullable SimulatedMember asked;
  private int clockReads;

  NaiveGroup(Simulator simulation) {
    this.simulation = simulation;
  }

  void withoutPreVote() {
    preVote = false;
  }

  void withoutStickiness() {
    sticky = false;
    Invariants.of(simulation).elections().withoutStickiness();
    simulation.options().expectNoLeases();
  }

  /**
   * Grants a pre-vote request on the receiver's behalf if pre-vote is disabled. The sender then
   * becomes a candidate as soon as its timeout expires.
   *
   * @return whether the message was intercepted
   */
  boolean answers(SimulatedMember asker, Envelope envelope) {
    if (preVote || !(envelope.message() instanceof PreVoteRequest request)) {
      return false;
    }
    simulation.invariants().leaves(asker, envelope);
    Header header = envelope.header();
    Header back =
        new Header(
            header.group(),
            header.to(),
            header.toIncarnation(),
            header.toLife(),
            header.from(),
            header.fromIncarnation(),
            header.fromLife());
    PreVoteReply yes = new PreVoteReply(request.term(), request.round(), VoteVerdict.GRANT);
    simulation.scheduleAt(simulation.nowNanos(), asker, header.fromLife(), new Envelope(back, yes));
    return true;
  }

  /**
   * Prepares to fake the receiver's clock if the message is a vote request and stickiness is
   * disabled. For such a request, the receiver reads its clock twice: first to record the arrival,
   * and then for the stickiness rule.
   */
  Envelope onArrival(SimulatedMember node, Envelope envelope) {
    asked = !sticky && envelope.message() instanceof VoteRequest ? node : null;
    clockReads = 0;
    return envelope;
  }

  /**
   * Returns the time that the member sees. The second reading after a vote request is moved
   * forward, so that the leader's last message seems too old for stickiness to apply.
   */
  long clock(SimulatedMember node, long honest) {
    if (asked != node || ++clockReads < 2) {
      return honest;
    }
    asked = null;
    return honest + 4 * simulation.electionTimeoutNanos();
  }
}
