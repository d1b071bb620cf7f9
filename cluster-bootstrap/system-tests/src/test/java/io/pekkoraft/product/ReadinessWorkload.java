package io.pekkoraft.product;

import io.pekkoraft.cluster.PekkoRaft;

/**
 * Checks that a process is reported as ready only if it has applied all writes that were confirmed
 * at least 2.5 s earlier.
 */
record ReadinessWorkload(Run run) implements Workload {
  /**
   * Longer than two seconds, because a ready process may have a state that is up to two seconds
   * old.
   */
  private static final long PROBE_DELAY_MILLIS = 2_500;

  @Override
  public void start(AppProcess process) {
    if (process.node.hasState()) {
      process.every(
          500,
          () -> {
            Era era = run.history.era();
            State confirmed = era.confirmed;
            process.after(PROBE_DELAY_MILLIS, () -> probe(process, era, confirmed));
          });
    }
  }

  private void probe(AppProcess process, Era era, State confirmed) {
    if (PekkoRaft.get(process.system).group(Group.LEDGER.id).isEmpty()) {
      return; // The ledger was deleted on this node, so it does not affect readiness.
    }
    Ledger ledger = process.ledger;
    process.then(
        PekkoRaft.get(process.system).health(),
        health -> {
          State own = ledger.state;
          run.require(
              !health.ready() || (era.has(own) && own.position >= confirmed.position),
              Invariant.READY_IS_CURRENT,
              () ->
                  process.node + " is ready with " + own + ", but " + confirmed + " is confirmed");
        });
  }
}
