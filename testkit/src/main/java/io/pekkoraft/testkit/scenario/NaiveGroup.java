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
 * Takes Pre-Vote and the stickiness rule away from a simulated group, so that scenarios show what
 * they are for. The production code is as always: only what it hears, and once what its clock
 * shows, is not true.
 */
final class NaiveGroup {
  private final Simulator simulation;
  private boolean preVote = true;
  private boolean sticky = true;
  private @Nullable SimulatedMember asked;
  private int looks;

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
   * Answers a pre-vote request in the receiver's name, at once, with yes: so the member is a
   * candidate as soon as its timeout is over. True if it was one.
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
   * A vote request arrives: the clock is looked at first to note when its sender was heard, and
   * then for the stickiness rule.
   */
  Envelope onArrival(SimulatedMember node, Envelope envelope) {
    asked = !sticky && envelope.message() instanceof VoteRequest ? node : null;
    looks = 0;
    return envelope;
  }

  /** That second look shows a time at which any leader was heard long ago. */
  long clock(SimulatedMember node, long honest) {
    if (asked != node || ++looks < 2) {
      return honest;
    }
    asked = null;
    return honest + 4 * simulation.electionTimeoutNanos();
  }
}
