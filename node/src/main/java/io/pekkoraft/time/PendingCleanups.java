package io.pekkoraft.time;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The cleanups of {@link Termination#atLatest} that have not run yet. Pekko's own callbacks cannot
 * be removed, so they would pile up as members and clients come and go.
 */
final class PendingCleanups implements Extension {
  static final ExtensionId<PendingCleanups> ID =
      new ExtensionId<>() {
        @Override
        public PendingCleanups createExtension(ActorSystem<?> system) {
          PendingCleanups cleanups = new PendingCleanups();
          Termination.release(system, cleanups::runAll);
          return cleanups;
        }
      };

  private final Set<Runnable> pending = new LinkedHashSet<>();
  private boolean hasTerminated;

  private PendingCleanups() {}

  synchronized Runnable add(Runnable cleanUp) {
    if (hasTerminated) {
      throw new IllegalStateException("the actor system has terminated");
    }
    Runnable once =
        new Runnable() {
          @Override
          public void run() {
            if (remove(this)) {
              cleanUp.run();
            }
          }
        };
    pending.add(once);
    return once;
  }

  private synchronized boolean remove(Runnable once) {
    return pending.remove(once);
  }

  private void runAll() {
    List<Runnable> left;
    synchronized (this) {
      hasTerminated = true;
      left = List.copyOf(pending);
    }
    left.forEach(Runnable::run);
  }
}
