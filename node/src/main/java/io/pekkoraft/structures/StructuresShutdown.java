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
 * The one task of Pekko's coordinated shutdown that frees the locks, permits, latches and
 * registered keys of a process. Thread-safe.
 *
 * <p>Its phase is the last one before the members stop. By then HTTP requests are done, and
 * entities and singletons have stopped, so all of them keep their locks to their end. A holding is
 * released only after its holder was told and has stopped. One whose holder does not stop in time
 * is left to expire, as after a crash.
 */
final class StructuresShutdown implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(StructuresShutdown.class);
  private static final String PHASE = CoordinatedShutdown.PhaseClusterShutdown();

  /** In tenths of the phase's timeout: how long work under a lock may go on undisturbed. */
  private static final int WORK = 5;

  /** In tenths: how long a holder that was told may take to release by itself. */
  private static final int GRACE = 1;

  /** In tenths: how long the group may take to confirm. */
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

  /** A closed instance stays until the end of its session is confirmed or given up. */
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
        .thenApply(
            areFreed -> {
              if (!areFreed) {
                LOG.warn(
                    "Locks or registered keys of this process may stay taken for their time to"
                        + " live: the group did not answer, or a holder did not stop in time. Work"
                        + " under a lock should stop at RaftHolding.lost(). To give it more time,"
                        + " raise pekko.coordinated-shutdown.phases.{}.timeout.",
                    PHASE);
              }
              return Done.done();
            });
  }
}
