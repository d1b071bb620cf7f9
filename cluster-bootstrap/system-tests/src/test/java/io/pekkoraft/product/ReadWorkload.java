package io.pekkoraft.product;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;

/** Checks that linearizable and lease reads include every write confirmed before they began. */
record ReadWorkload(Run run) implements Workload {
  private static final String KIND = "a read";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  public void start(AppProcess process) {
    process.expect(Group.LEDGER, KIND);
    process.every(250, () -> read(process));
  }

  private void read(AppProcess process) {
    long began = run.now();
    Era era = run.history.era();
    State confirmed = era.confirmed;
    ReadConsistency consistency =
        run.chance(0.5) ? ReadConsistency.linearizable() : ReadConsistency.lease();
    process.request(
        KIND,
        TIMEOUT,
        process.client.read(new byte[0], consistency, TIMEOUT),
        outcome -> {
          if (outcome instanceof ReadOutcome.Answered answered && era == run.history.era()) {
            State state = run.history.state(ByteBuffer.wrap(answered.answer()).getLong());
            run.require(
                era.has(state) && state.position >= confirmed.position,
                Invariant.CONFIRMED_IS_KEPT,
                () -> process.node + " has read " + state + ", but " + confirmed + " is confirmed");
            era.confirm(state);
            process.served(KIND, began);
          }
        });
  }
}
