package io.pekkoraft.product;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Injects up to three overlapping faults, each on a different node. */
final class RandomFaults {
  private final Run run;
  private final Set<Node> struck = new HashSet<>();

  private RandomFaults(Run run) {
    this.run = run;
  }

  /** Returns when all faults have ended. */
  static void inject(Run run) {
    RandomFaults injector = new RandomFaults(run);
    for (int left = run.random.nextInt(1, 4); left > 0 && !run.mix.faults.isEmpty(); left--) {
      run.elapse(run.random.nextInt(400));
      injector.strike(run.any(run.mix.faults));
    }
    run.await(60_000, injector.struck::isEmpty);
  }

  private void strike(Fault fault) {
    List<Node> free =
        run.deployment.present().stream().filter(node -> !struck.contains(node)).toList();
    if (free.isEmpty()) {
      return;
    }
    Node leader = run.deployment.leader(run.any(run.mix.groupsAndPartitions()));
    Node victim =
        leader != null && free.contains(leader) && run.chance(0.5) ? leader : run.any(free);
    int millis = duration();
    run.story.count(fault.name());
    run.story.tell(fault.name() + " at " + victim + " for " + millis + " ms");
    run.idle.countFaultAt(victim);
    run.service.disturb();
    struck.add(victim);
    Runnable end = fault.strike().at(run, victim);
    run.world.schedule(
        millis * 1_000_000L,
        () -> {
          end.run();
          struck.remove(victim);
        });
  }

  /**
   * Returns a duration in ms from one of three ranges: below the election timeout, around or above
   * that timeout, or above a session's time to live.
   */
  private int duration() {
    double kind = run.random.nextDouble();
    if (kind < 0.35) {
      return run.random.nextInt(1, 200);
    }
    return kind < 0.85 ? run.random.nextInt(200, 1_800) : run.random.nextInt(3_200, 4_500);
  }
}
