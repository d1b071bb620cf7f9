package io.pekkoraft.product;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs entities with durable state. All processes compete for one entity. Each process also has its
 * own entity, whose id changes periodically so that some states are never overwritten.
 */
final class StateWorkload implements Workload {
  private static final String KIND = "an update of a durable state";
  private static final String CONTESTED = StateInstance.TYPE + "|contested";

  private final Run run;

  /** When the newest confirmed update of the contested entity began. */
  private long served = -1;

  StateWorkload(Run run) {
    this.run = run;
  }

  @Override
  public void start(AppProcess process) {
    process.expect(Group.JOURNAL, KIND);
    Supplier<StateInstance> own =
        () -> new StateInstance(run, process, ownId(process), at -> process.served(KIND, at));
    Supplier<StateInstance> contested =
        () -> new StateInstance(run, process, CONTESTED, at -> served = Math.max(served, at));
    process.every(300, new Slot(own, 1)::act);
    process.every(200, new Slot(contested, 0.3)::act);
    process.every(400, new Slot(contested, 0.2)::act); // a rival in the same process
  }

  private String ownId(AppProcess process) {
    return StateInstance.TYPE
        + "|"
        + process.node
        + run.now() / 8_000_000_000L
        + (run.mix.has(Mix.Feature.PARTITIONS) ? " in some partition" : "");
  }

  @Override
  public List<String> missing(long since) {
    return served < since ? List.of("an update of " + CONTESTED) : List.of();
  }

  /** Runs one instance of an entity at a time. Each starts after the previous one has ended. */
  private final class Slot {
    private final Supplier<StateInstance> starter;
    private final double chanceOfStart;
    private @Nullable StateInstance instance;

    Slot(Supplier<StateInstance> starter, double chanceOfStart) {
      this.starter = starter;
      this.chanceOfStart = chanceOfStart;
    }

    void act() {
      StateInstance running = instance;
      if (running == null || running.hasEnded()) {
        instance = run.chance(chanceOfStart) ? starter.get() : null;
      } else if (run.chance(0.15)) {
        running.stop();
      } else {
        running.change();
      }
    }
  }
}
