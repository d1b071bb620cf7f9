package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.Formation.Committed;
import io.pekkoraft.cluster.formation.Formation.MembersChanged;
import io.pekkoraft.cluster.formation.Formation.Settings;
import io.pekkoraft.cluster.formation.FormationEvent.Joined;
import io.pekkoraft.rules.AutopilotRule;
import java.util.Optional;

/**
 * Tracks a member that has started and is asking to join, until the group has admitted or refused
 * it. Runs in the {@link FormationActor}, which stores each event that these methods return.
 */
final class JoinProgress {
  private final Settings settings;
  private final FormationListener listener;
  private final FormationPhase phase;
  private final MemberDiscovery discovery;

  JoinProgress(
      Settings settings,
      FormationListener listener,
      FormationPhase phase,
      MemberDiscovery discovery) {
    this.settings = settings;
    this.listener = listener;
    this.phase = phase;
    this.discovery = discovery;
  }

  /** Gives up joining, unless the group has already admitted or refused the member. */
  void giveUp(FormationState state, String reason) {
    if (state.step().isJoining() && !discovery.isAdmitted() && !phase.isRefused()) {
      phase.refuse();
      listener.joinAnswered(reason, true);
    }
  }

  void onJoinAnswer(FormationState state, JoinAnswer answer) {
    if (state.step().isJoining()
        && answer.teller().sameGroup(settings.identity())
        && answer.incarnation() == settings.identity().incarnation()) {
      if (answer.isFinal()) {
        phase.refuse();
      }
      listener.joinAnswered(answer.answer(), answer.isFinal());
    }
  }

  Optional<FormationEvent> onMembersChanged(FormationState state, MembersChanged now) {
    Identity self = settings.identity();
    discovery.onMembersChanged(state, now.members());
    boolean isThere =
        !now.members().isJoint() && now.members().has(self.node(), self.incarnation());
    boolean votes = isThere && now.members().isVoter(self.node());
    boolean learns =
        state.step() == FormationState.Step.LEARNS || now.members().onlyLearns(self.node());
    if (votes || (isThere && learns)) {
      listener.isMember();
    }
    // The member's promotion to voter is final even if this configuration is not committed yet,
    // because the joint configuration before it is committed.
    return votes && state.step().isJoining() ? Optional.of(new Joined()) : Optional.empty();
  }

  /**
   * Returns {@link Joined} once the admission of a learner or a standby is committed. That event
   * ends the member's requests to join. If the requests went on, the group would admit the member
   * again after removing it.
   */
  Optional<FormationEvent> onCommitted(FormationState state, Committed now) {
    Identity self = settings.identity();
    boolean standsBy = AutopilotRule.standsBy(settings.autopilot(), now.members(), self.node());
    boolean staysLearner =
        state.step() == FormationState.Step.LEARNS
            || now.members().onlyLearns(self.node())
            || (standsBy && state.step() == FormationState.Step.JOINS);
    if (state.step().isJoining()
        && staysLearner
        && now.members().has(self.node(), self.incarnation())) {
      listener.isMember();
      return Optional.of(new Joined());
    }
    return Optional.empty();
  }
}
