package io.pekkoraft.product;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs event-sourced entities on the replicated journal. Each process has one entity of its own,
 * and competes with the other processes for two more. In half of the runs, each clock is off by up
 * to an hour.
 */
final class EntityWorkload implements Workload {

  private static final String KIND = "a write of an entity";
  private static final List<EntityInstance.Kind> CONTESTED =
      List.of(
          new EntityInstance.Kind(EntityInstance.TYPE + "|deleting", true, true),
          new EntityInstance.Kind(EntityInstance.TYPE + "|keeping", false, true));

  private final Run run;

  /** When the newest confirmed write of each contested entity began. */
  private final Map<EntityInstance.Kind, Long> served = new HashMap<>();

  private final ClassicEntity classic;

  EntityWorkload(Run run) {
    this.run = run;
    this.classic = new ClassicEntity(run);
  }

  static boolean setsClocksWrong(Run run) {
    return run.workloads.stream().anyMatch(EntityWorkload.class::isInstance)
        && run.mix.stream("wrong clocks").nextBoolean();
  }

  /**
   * Returns 2 s or 10 s. The 2 s timeout is shorter than many faults, and so produces unknown
   * outcomes.
   */
  static Duration requestTimeout(Mix mix) {
    return Duration.ofSeconds(mix.stream("request timeout").nextBoolean() ? 2 : 10);
  }

  /**
   * Returns the persistence id of the node's own entity. With partitions, the id gets a suffix,
   * because ids that differ only in their last character would all be in one partition.
   */
  static String ownId(Mix mix, Node node) {
    return EntityInstance.TYPE
        + "|"
        + node
        + (mix.has(Mix.Feature.PARTITIONS) ? "'s own account" : "");
  }

  @Override
  public void start(AppProcess process) {
    if (setsClocksWrong(run)) {
      process.node.machine.setTimeOfDayError(Duration.ofHours(run.random.nextInt(-1, 2)));
    }
    classic.start(process);
    process.expect(Group.JOURNAL, KIND);
    var own = new EntityInstance.Kind(ownId(run.mix, process.node), run.chance(0.3), false);
    process.every(250, new Slot(process, own, began -> process.served(KIND, began))::act);
    for (EntityInstance.Kind kind : CONTESTED) {
      process.every(150, new Slot(process, kind, at -> served.merge(kind, at, Math::max))::act);
    }
  }

  @Override
  public List<String> missing(long since) {
    return CONTESTED.stream()
        .filter(kind -> served.getOrDefault(kind, -1L) < since)
        .map(kind -> "a write of " + kind.id())
        .toList();
  }

  /** Runs one entity in one process. Each instance starts after the previous one has ended. */
  private final class Slot {
    private final AppProcess process;
    private final EntityInstance.Kind kind;
    private final LongConsumer onConfirmed;
    private @Nullable EntityInstance instance;

    /**
     * The time since which the entity has kept failing while the node reports good health, or -1.
     */
    private long unreportedSince = -1;

    Slot(AppProcess process, EntityInstance.Kind kind, LongConsumer onConfirmed) {
      this.process = process;
      this.kind = kind;
      this.onConfirmed = onConfirmed;
    }

    private void confirmed(long began) {
      unreportedSince = -1;
      onConfirmed.accept(began);
    }

    /**
     * Checks that a node does not keep reporting good health while its entity fails. The node may
     * need one request timeout and a few seconds to confirm the failure.
     */
    private void checkAfterFailure(RaftHealth health) {
      long faultsEnded = run.service.checkBegan();
      if (faultsEnded < 0 || !health.equals(RaftHealth.GOOD)) {
        unreportedSince = -1;
      } else if (unreportedSince < faultsEnded) {
        unreportedSince = run.now();
      } else {
        run.require(
            run.now() - unreportedSince < requestTimeout(run.mix).plusSeconds(5).toNanos(),
            Invariant.HEALTH_TELLS,
            () -> kind.id() + " keeps failing at " + process.node + ", whose health is good");
      }
    }

    void act() {
      EntityInstance running = instance;
      if (running == null || running.hasEnded()) {
        if (running != null && running.hasFailed() && !kind.isContested()) {
          process.then(PekkoRaft.get(process.system).health(), this::checkAfterFailure);
        }
        if (!kind.isContested() || run.chance(0.1)) {
          instance = new EntityInstance(run, process, kind, this::confirmed);
        }
        return;
      }
      running.write();
      if (run.chance(0.03)) {
        running.stop();
      }
    }
  }
}
