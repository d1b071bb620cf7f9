package io.pekkoraft.machine;

/**
 * The advice for the two ways in which a changed build of the application harms a running group.
 * The log, the status and the failures of requests all take it from here.
 *
 * <p>A member does not know which build it or any other member runs, so the advice names the
 * conditions, and the operator decides. None of these texts is part of a command's result, so they
 * may differ between releases.
 */
public final class ChangedBuild {
  private static final String PAGE = " (docs/operations/upgrade.md, \"When a rollout goes wrong\")";

  /**
   * For a member that cannot apply a command or restore a snapshot. That data is committed, so only
   * a build that can read it heals the group. This is the new build if the data has a new value,
   * and the earlier build if the new one has dropped an old value.
   */
  public static final String STOPPED =
      "if you have just changed the code, that is the likely cause. If this member runs the earlier"
          + " build, go on with the rollout, even if you have gone back already: restart the"
          + " stopped members with the new build, one at a time, although they are not ready. Go"
          + " back only if this member runs the new build, and the earlier one supports the version"
          + " in force. Empty no data directory"
          + PAGE;

  /**
   * For members whose results differ. The earlier build gave the results that clients have seen,
   * whichever build has the majority now. But a build without the version in force would stop every
   * member, and one that passes over a command would drop that command's confirmed result.
   */
  public static final String RESULTS_DIFFER =
      "If you have just changed the code, that is the likely cause: stop the rollout, and go back"
          + " to the earlier build on all members, one at a time, even if the new build has the"
          + " majority or a member is not ready. Then make the change in a new version of the state"
          + " machine. But do not go back to a build that lacks the version in force, and go on"
          + " with the rollout if a TypedStateMachine has logged a command that it cannot read."
          + " The state machine may also not be deterministic. Empty no data directory until you"
          + " know which state is right"
          + PAGE;

  private ChangedBuild() {}
}
