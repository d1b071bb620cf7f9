package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import java.time.Duration;

/**
 * Each process registers a key, which is sometimes removed behind its back. Whenever the key is
 * gone, the process has to be told.
 */
record EphemeralKeyWorkload(Run run) implements Workload {
  private static final String KIND = "an ephemeral key";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  @Override
  public void start(AppProcess process) {
    process.expect(Group.STRUCTURES, KIND);
    new Registration(process).begin();
  }

  private final class Registration {
    private final AppProcess process;
    private final RaftMap<String> map;
    private final String key;
    private boolean isTold;

    Registration(AppProcess process) {
      this.process = process;
      this.map = process.structures().map("services", Codec.text());
      this.key = process.node + "/" + run.now();
    }

    void begin() {
      process.request(
          KIND,
          TIMEOUT,
          map.register(key, "here", TIMEOUT),
          outcome -> {
            if (outcome instanceof TypedOutcome.Answered<RaftHolding> registered) {
              process.then(registered.answer().lost(), lost -> told());
              process.held.add(registered.answer(), HeldAtShutdown.key("services", key));
              look();
            } else {
              again();
            }
          });
    }

    private void told() {
      isTold = true;
      run.story.reached(Situation.HOLDING_LOST);
      again();
    }

    private void again() {
      process.after(200, () -> new Registration(process).begin());
    }

    private void look() {
      if (isTold) {
        return;
      }
      if (run.chance(0.03)) {
        process.request("a removal", TIMEOUT, map.remove(key, TIMEOUT), outcome -> {});
      }
      long began = run.now();
      process.request(KIND, TIMEOUT, map.get(key, TIMEOUT), outcome -> seen(outcome, began));
    }

    private void seen(TypedOutcome<RaftEntry<String>> outcome, long began) {
      if (outcome instanceof TypedOutcome.Answered<RaftEntry<String>> read) {
        if (read.answer().value() == null) {
          process.after(AppProcess.TIME_TO_LIVE.toMillis(), () -> process.after(1_000, this::due));
          return;
        }
        process.served(KIND, began);
      }
      process.after(500, this::look);
    }

    private void due() {
      run.require(isTold, Invariant.HOLDER_LEARNS, () -> "the key " + key + " is gone unnoticed");
    }
  }
}
