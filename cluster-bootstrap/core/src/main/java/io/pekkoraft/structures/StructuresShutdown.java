package io.pekkoraft.structures;

import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The task in Pekko's coordinated shutdown that frees the locks, permits, latches and registered
 * keys of a process. Thread-safe.
 *
 * <p>It runs in a late phase, in which the members still run. HTTP requests, entities and
 * singletons have finished by then, so they keep their locks for as long as they run. A {@link
 * RaftHolding} is released only after its holder has been notified and has stopped. If the holder
 * does not stop in time, the holding is left to expire, because a release would let the next holder
 * run concurrently.
 */
final class StructuresShutdown implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(StructuresShutdown.class);
  private static final String PHASE = CoordinatedShutdown.PhaseClusterShutdown();

  /** How long work that holds a lock may take to finish, in tenths of the phase's timeout. */
  private static final int WORK = 5;

  /** How long a notified holder may take to release its grant, in tenths of the phase's timeout. */
  private static final int GRACE = 1;

  /** How long the group may take to confirm the release, in tenths of the phase's timeout. */
  private static final int CONFIRMATION = 4;

  private static final ExtensionId<StructuresShutdown> ID =
      new ExtensionId<>() {
        @Override
        public StructuresShutdown createExtension(ActorSystem<?> system) {
          StructuresShutdown created = new StructuresShutdown(system);
          CoordinatedShutdown.get(system).addTask(PHASE, "pekko-raft-free-locks", created::run);
          return created;
        }
      };

  private final ActorSystem<?> system;

  /**
   * The instances to shut down. A closed instance stays in this set until the group has confirmed
   * the end of its session, or that wait has timed out.
   */
  private final Set<RaftStructures> instances = new LinkedHashSet<>();

  private StructuresShutdown(ActorSystem<?> system) {
    this.system = system;
  }

  static StructuresShutdown of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  synchronized void add(RaftStructures instance) {
    instances.add(instance);
  }

  synchronized void remove(RaftStructures instance) {
    instances.remove(instance);
  }

  synchronized List<RaftStructures> instances() {
    return List.copyOf(instances);
  }

  private CompletableFuture<Done> after(Duration delay) {
    return Deadlines.complete(system, new CompletableFuture<>(), delay, Done::done);
  }

  private CompletionStage<Done> run() {
    Duration tenth =
        Duration.ofMillis(CoordinatedShutdown.get(system).timeout(PHASE).toMillis()).dividedBy(10);
    CompletableFuture<Done> patience = after(tenth.multipliedBy(WORK));
    CompletableFuture<Done> grace = after(tenth.multipliedBy(GRACE));
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    for (RaftStructures instance : instances()) {
      all =
          all.thenCombine(
              instance.shutDown(patience, grace, tenth.multipliedBy(CONFIRMATION)),
              Boolean::logicalAnd);
    }
    return Deadlines.complete(system, all, tenth.multipliedBy(WORK + CONFIRMATION), () -> false)
        .thenApply(areFreed -> {
          if (!areFreed) {
            LOG.warn(
                "Locks or registered keys of this process may stay taken for their time to"
                    + " live: the group did not answer, or a holder did not stop in time. Work"
                    + " under a lock should stop when RaftHolding.lost() completes. To give it"
                    + " more time, raise pekko.coordinated-shutdown.phases.{}.timeout.",
                PHASE);
          }
          return Done.done();
        });
  }
}
