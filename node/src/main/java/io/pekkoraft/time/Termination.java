package io.pekkoraft.time;

import java.util.concurrent.RejectedExecutionException;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Ties a resource to the life of an actor system. The system can terminate between any two steps of
 * a start, so register each resource right after it is opened.
 */
public final class Termination {
  private Termination() {}

  /**
   * Runs {@code release} when all actors have stopped, and before the actor system reports its
   * termination. Resources are released in the reverse order of these calls.
   *
   * @throws IllegalStateException if the actors have stopped already. The resource is then released
   *     at once
   */
  public static void release(ActorSystem<?> system, Runnable release) {
    try {
      system.classicSystem().registerOnTermination(release);
    } catch (RejectedExecutionException terminated) {
      release.run();
      throw new IllegalStateException("the actor system has terminated", terminated);
    }
  }

  /**
   * Returns an action for an actor's {@code PostStop}, which runs {@code cleanUp} once. If the
   * actor never gets that signal, the termination runs the action. Pekko accepts a new actor just
   * before its guardian stops, and then never starts it.
   *
   * @throws IllegalStateException if the actors have stopped already
   */
  public static Runnable atLatest(ActorSystem<?> system, Runnable cleanUp) {
    return PendingCleanups.ID.apply(system).add(cleanUp);
  }
}
