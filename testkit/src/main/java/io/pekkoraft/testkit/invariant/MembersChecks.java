package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.MembersOperation;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.Quorums;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks configurations and membership changes (invariants I24, I25). */
public final class MembersChecks {
  private final Simulator simulation;
  private final Invariants invariants;

  /** The configurations that leaders have appended and that may still be committed. */
  private final Map<LogPosition, Configuration> appended = new HashMap<>();

  /** The changes that wait for an answer, each with the member that was asked. */
  private final Map<MembersOperation, SimulatedMember> open = new HashMap<>();

  /**
   * The pending changes that were requested directly from a leader, and whose new configuration
   * that leader has already appended.
   */
  private final Set<MembersOperation> begun = new HashSet<>();

  MembersChecks(Simulator simulation, Invariants invariants) {
    this.simulation = simulation;
    this.invariants = invariants;
  }

  public void asked(SimulatedMember node, MembersOperation change) {
    open.put(change, node);
  }

  /**
   * Called when a leader has appended a configuration.
   *
   * @param before the previous configuration
   * @param beforeIndex the index of the previous configuration's entry
   */
  void appended(SimulatedMember leader, LogEntry entry, Configuration before, long beforeIndex) {
    NodeState state = leader.state();
    simulation.counters().add(Counters.Kind.MEMBERS_STEP);
    appended.put(state.configurationPosition(), state.configuration());
    open.forEach((change, asked) -> {
      if (asked == leader
          && change.isUnderWay()
          && state.configuration().settled().isSameAs(change.members().wanted())) {
        begun.add(change);
      }
    });
    invariants.conduct().admitted(leader, before, state.configuration());
    invariants.autopilot().appended(leader, before, state.configuration());
    invariants.check(
        beforeIndex <= state.commitIndex(),
        "I24 one configuration at a time is uncommitted",
        leader,
        () -> entry + " follows " + beforeIndex);
    invariants.check(
        state.log().termAt(state.commitIndex()) == state.term(),
        "I24 members change after a commit of the leader's own term",
        leader,
        () -> entry + " in term " + state.term());
    invariants.check(
        haveCommands(state.configuration().settled()),
        "I35 each majority has a member with the commands",
        leader,
        () -> entry + ": " + state.configuration());
    invariants.check(
        Quorums.isStep(before, state.configuration()),
        "I24 the majorities of one configuration and the next have a member in common",
        leader,
        () -> before + " -> " + state.configuration());
  }

  private static boolean haveCommands(Configuration members) {
    return !Quorums.isMajority(members, members::isWitness);
  }

  /** Returns the committed configuration, and all appended ones that may still be committed. */
  public List<Configuration> possible() {
    long committed = invariants.commits().index();
    appended.keySet().removeIf(position -> position.index() <= committed);
    List<Configuration> all = new ArrayList<>(appended.values());
    all.add(invariants.commits().membersAt(committed));
    return all;
  }

  /**
   * Called when a member asks for votes. It must be a voter in its newest configuration ({@code
   * now}) or in the previous one ({@code before}).
   */
  void stands(SimulatedMember node, Configuration now, Configuration before) {
    invariants.check(
        !node.member().witness(), "I35 a witness never stands for election", node, () -> "");
    invariants.check(
        isVoter(now, node) || isVoter(before, node),
        "I25 only voters stand for election",
        node,
        () -> "by " + now);
  }

  private static boolean isVoter(Configuration members, SimulatedMember node) {
    return (members.voters().contains(node.member()) || members.outgoing().contains(node.member()));
  }

  /** Checks the outcome that the caller of a membership change has received. */
  public void ended(MembersOperation change, MembershipOutcome outcome) {
    WantedMembers asked = change.members();
    open.remove(change);
    if (begun.remove(change) && outcome instanceof MembershipOutcome.Refused) {
      throw invariants.violation("I24 a change that is refused was not appended", "" + change);
    }
    if (outcome instanceof MembershipOutcome.Changed changed) {
      simulation.counters().add(Counters.Kind.MEMBERS_CHANGED);
      Configuration there = invariants.commits().membersAt(invariants.commits().index());
      boolean committed =
          changed.index() <= invariants.commits().index()
              && invariants.commits().membersAt(changed.index()).equals(changed.members());
      if (!committed || !changed.members().isSameAs(asked.wanted())) {
        throw invariants.violation(
            "I24 members that are said to be agreed on are", changed + ", now " + there);
      }
    } else if (outcome instanceof MembershipOutcome.Refused refused
        && refused.why() != Refusal.NOT_ASKED) {
      simulation.counters().add(Counters.Kind.MEMBERS_REFUSED);
    }
  }
}
