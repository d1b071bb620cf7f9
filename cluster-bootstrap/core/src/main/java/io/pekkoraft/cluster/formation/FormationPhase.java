package io.pekkoraft.cluster.formation;

/**
 * The progress of one {@link FormationActor} since it started. Unlike {@link FormationState}, the
 * phase is not stored. It only moves forward.
 */
final class FormationPhase {
  private enum Phase {
    /** The {@link FormationListener} has not been told yet whether the member can start. */
    DECIDING,
    /**
     * The listener has been told whether the member can start. The actor goes on answering other
     * nodes.
     */
    DECIDED,
    /**
     * The member can never take part in the group with its current identity, so the actor stops
     * sending requests.
     */
    REFUSED,
    /** The group was replaced by a recovered one, so the actor also stops answering requests. */
    LEFT_BEHIND
  }

  private Phase phase = Phase.DECIDING;

  boolean isDeciding() {
    return phase == Phase.DECIDING;
  }

  boolean isRefused() {
    return phase == Phase.REFUSED || isLeftBehind();
  }

  boolean isLeftBehind() {
    return phase == Phase.LEFT_BEHIND;
  }

  void decide() {
    advanceTo(Phase.DECIDED);
  }

  void refuse() {
    advanceTo(Phase.REFUSED);
  }

  void leaveBehind() {
    advanceTo(Phase.LEFT_BEHIND);
  }

  private void advanceTo(Phase next) {
    if (next.compareTo(phase) > 0) {
      phase = next;
    }
  }
}
