package io.pekkoraft.product;

import io.pekkoraft.cluster.PekkoRaft;

/** A readiness probe: a process that says it is ready has all that was confirmed a while ago. */
record ReadinessWorkload(Run run) implements Workload {
  /** Readiness allows a state that is two seconds old. */
  private static final long WHILE_MILLIS = 2_500;

  @Override
  public void start(AppProcess process) {
    if (process.node.hasState()) {
      process.every(
          500,
          () -> {
            Era era = run.history.era();
            State confirmed = era.confirmed;
            process.after(WHILE_MILLIS, () -> probe(process, era, confirmed));
          });
    }
  }

  private void probe(AppProcess process, Era era, State confirmed) {
    if (PekkoRaft.get(process.system).group(Group.LEDGER.id).isEmpty()) {
      return; // deleted here, so the process may be ready with its other groups alone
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
