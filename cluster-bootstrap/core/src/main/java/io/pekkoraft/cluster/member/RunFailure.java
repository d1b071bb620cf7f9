package io.pekkoraft.cluster.member;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.persistence.JournalRefusedException;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.role.identity.DuplicateProcessException;

/**
 * Decides what follows when a running member fails. If a new member can take its place and the
 * settings allow that, a {@link Rejoin} begins. Otherwise the application is told.
 */
final class RunFailure {
  private final ProcessContext here;
  private final MemberLifecycle lifecycle;
  private final Rejoin rejoin;

  RunFailure(ProcessContext here, MemberLifecycle lifecycle, Rejoin rejoin) {
    this.here = here;
    this.lifecycle = lifecycle;
    this.rejoin = rejoin;
  }

  void handle(String reason, Throwable cause) {
    boolean mayRejoin = here.configuration().readmitsItself();
    String what = MemberLifecycle.TAKES_NO_PART + reason;
    if (mayRejoin && Readmission.isUnreadable(cause)) {
      rejoin.unreadableLog().begin(MemberState::isRunning, reason);
    } else if (mayRejoin && Readmission.isNeededAfter(cause)) {
      rejoin.begin(MemberState::isRunning, what, "");
    } else if (isPermanent(cause)) {
      lifecycle.report(OperatorException.refused(what));
    } else {
      lifecycle.report(OperatorException.failed(what));
    }
  }

  /** Whether a restart of the process would fail in the same way. */
  private static boolean isPermanent(Throwable cause) {
    return cause instanceof DuplicateProcessException
        || (cause instanceof JournalRefusedException refused
            && refused.reason() == JournalRefusedException.Reason.NEEDS_READMISSION);
  }
}
