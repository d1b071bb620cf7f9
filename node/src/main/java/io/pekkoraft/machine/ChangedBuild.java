package io.pekkoraft.machine;

/**
 * The advice for the ways in which a changed build of the application harms a running group. The
 * log, the status and the failures of requests all take it from here.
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
   * For a member whose results differ from its peers'. Its own past does not bind it, so the build
   * that the others run heals it.
   */
  public static final String RESULTS_DIFFER =
      "If you have just changed the code, that is the likely cause: stop the rollout, and restart"
          + " this member with the build that the ready members run. Make such a change in a new"
          + " version of the state machine. The state machine may also not be deterministic. Empty"
          + " no data directory until you know which state is right"
          + PAGE;

  /** For a member whose results differ from its own past, which clients may have seen. */
  public static final String PAST_DIFFERS =
      "if you have just changed the code, stop the rollout, and go back to the earlier build. Then"
          + " make the change in a new version of the state machine. The state machine may also not"
          + " be deterministic, or a query may have changed its state. After correcting that, or if"
          + " you mean to change confirmed results, raise pekko-raft.results-revision on all"
          + " members. Skip no command, and empty no data directory"
          + PAGE;

  private ChangedBuild() {}
}
