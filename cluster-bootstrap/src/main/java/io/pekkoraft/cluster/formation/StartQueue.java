package io.pekkoraft.cluster.formation;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Lets the groups of a process start in batches, so that their recoveries and elections do not make
 * each other time out. A group leaves the batch when it has a leader, and the next one takes its
 * place. Groups that find no leader hold up the others only for a while. Safe to use from any
 * thread.
 */
final class StartQueue implements Extension {
  static final int BATCH = 128;

  /** The time that a batch has to find its leaders, in election timeouts. */
  private static final int PATIENCE = 4;

  private static final int ASKING_AT_FULL_RATE = 32;

  /** In usual pauses. */
  private static final int LONGEST_PAUSE = 10;

  private static final ExtensionId<StartQueue> ID =
      new ExtensionId<>() {
        @Override
        public StartQueue createExtension(ActorSystem<?> system) {
          Duration patience =
              system
                  .settings()
                  .config()
                  .getDuration("pekko-raft.election-timeout")
                  .multipliedBy(PATIENCE);
          return new StartQueue(
              task -> system.scheduler().scheduleOnce(patience, task, system.executionContext()));
        }
      };

  private final Executor afterPatience;
  private final Set<Runnable> batch = new HashSet<>();
  private final Set<Runnable> waiting = new LinkedHashSet<>();

  /** The groups that have left the batch without a leader. */
  private final Set<Runnable> overdue = new HashSet<>();

  private boolean isTimerRunning;

  StartQueue(Executor afterPatience) {
    this.afterPatience = afterPatience;
  }

  static StartQueue of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Returns true if the group may start at once.
   *
   * @param turn stands for the group, and is run when a group that had to wait may start; must not
   *     block
   */
  synchronized boolean enter(Runnable turn) {
    if (batch.size() < BATCH) {
      batch.add(turn);
      return true;
    }
    waiting.add(turn);
    startTimer();
    return false;
  }

  /** The group has a leader, or has stopped. This may be called more than once. */
  synchronized void leave(Runnable turn) {
    waiting.remove(turn);
    batch.remove(turn);
    overdue.remove(turn);
    fillBatch();
  }

  /**
   * The pause between the questions of a group that begins to form now. It is longer if many groups
   * wait already, so that they do not flood a process that starts late. That process asks by
   * itself.
   */
  synchronized Duration pauseOfForming(Duration usual) {
    return usual.multipliedBy(
        Math.min(LONGEST_PAUSE, 1 + (batch.size() + overdue.size()) / ASKING_AT_FULL_RATE));
  }

  private void startTimer() {
    if (!isTimerRunning && !waiting.isEmpty()) {
      isTimerRunning = true;
      Set<Runnable> present = new HashSet<>(batch);
      afterPatience.execute(() -> stopWaitingFor(present));
    }
  }

  private synchronized void stopWaitingFor(Set<Runnable> slow) {
    isTimerRunning = false;
    for (Runnable turn : slow) {
      if (batch.remove(turn)) {
        overdue.add(turn);
      }
    }
    fillBatch();
    startTimer();
  }

  private void fillBatch() {
    while (batch.size() < BATCH && !waiting.isEmpty()) {
      Runnable next = waiting.iterator().next();
      waiting.remove(next);
      batch.add(next);
      next.run();
    }
  }
}
