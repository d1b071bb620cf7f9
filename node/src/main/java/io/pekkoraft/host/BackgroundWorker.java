package io.pekkoraft.host;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks in order in a child actor. The child starts with the first task, so a state machine
 * without background tasks has no overhead. When the parent actor is stopped, it terminates only
 * after the running task has ended.
 */
final class BackgroundWorker {
  private final ActorContext<?> owner;
  private final String name;
  private @Nullable ActorRef<Runnable> actor;

  BackgroundWorker(ActorContext<?> owner, String name) {
    this.owner = owner;
    this.name = name;
  }

  void run(Runnable task) {
    if (actor == null) {
      actor =
          owner.spawn(
              Behaviors.<Runnable>receiveMessage(next -> {
                next.run();
                return Behaviors.same();
              }),
              name,
              DispatcherSelector.sameAsParent());
      owner.watch(actor); // if the child fails, the parent and the whole member fail too
    }
    actor.tell(task);
  }
}
