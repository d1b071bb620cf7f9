package io.pekkoraft.singleton.example;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;

/** An example of a job that runs under a lease. {@code docs/leases.md} links to this file. */
final class NightlyReport {
  private NightlyReport() {}

  /**
   * Runs the steps, unless another process is doing so. Returns whether all steps ran in this
   * process.
   */
  static CompletionStage<Boolean> run(ActorSystem<?> system, List<Runnable> steps) {
    String owner = system.address().toString();
    Lease lease = LeaseProvider.get(system).getLease("nightly-report", "pekko-raft.lease", owner);
    return lease
        .acquire(cause -> system.log().warn("The lease is lost: {}", cause))
        .thenApply(held -> held && runWhileHeld(lease, steps));
  }

  private static boolean runWhileHeld(Lease lease, List<Runnable> steps) {
    try {
      for (Runnable step : steps) {
        if (!lease.checkLease()) {
          return false;
        }
        step.run();
      }
      return true;
    } finally {
      lease.release();
    }
  }
}
