package io.pekkoraft.lease;

import io.pekkoraft.callback.Completions;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Creates the exceptions for a lease that was lost, and for a lease operation whose result is
 * unknown. Each names the lease and the reason.
 */
final class LeaseFailures {
  private final LeaseSettings settings;

  LeaseFailures(LeaseSettings settings) {
    this.settings = settings;
  }

  /**
   * Returns the exception for a request whose outcome is unknown.
   *
   * @param failure the cause, or null after a timeout
   */
  LeaseException unknown(String what, @Nullable Throwable failure) {
    if (failure == null) {
      return timedOut(what);
    }
    Throwable cause = Completions.cause(failure);
    LeaseException unknown = new LeaseException(about(what + ": " + cause));
    unknown.initCause(cause);
    return unknown;
  }

  LeaseTimeoutException timedOut(String what) {
    return new LeaseTimeoutException(about(what));
  }

  LeaseException lost(String cause) {
    return new LeaseException(about("lost: " + cause));
  }

  private String about(String what) {
    return "lease "
        + settings.leaseName()
        + " of "
        + settings.ownerName()
        + ": "
        + what
        + " (operation timeout "
        + settings.timeoutSettings().getOperationTimeout().toMillis()
        + " ms)";
  }
}
