package io.pekkoraft.cluster;

import io.pekkoraft.time.Deadlines;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.SystemGuardian;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Runs a task when a terminating actor system has stopped the actors below {@code /user}, and keeps
 * those below {@code /system} running until the task has ended. Pekko closes its remoting at the
 * same moment. No phase of the coordinated shutdown is that late, and the tasks of one phase run
 * concurrently.
 */
final class TerminationHook {
  private TerminationHook() {}

  /**
   * @param task returns a stage that ends within a bounded time
   */
  static void register(ActorSystem<?> system, Supplier<CompletionStage<Done>> task) {
    ActorRef<Object> hook =
        system.systemActorOf(
            waiting(task),
            "pekko-raft-termination",
            DispatcherSelector.fromConfig(Deadlines.DISPATCHER));
    ((ExtendedActorSystem) system.classicSystem())
        .systemGuardian()
        .tell(SystemGuardian.RegisterTerminationHook$.MODULE$, Adapter.toClassic(hook));
  }

  /** The guardian watches this actor, and continues the termination when it stops. */
  private static Behavior<Object> waiting(Supplier<CompletionStage<Done>> task) {
    return Behaviors.receive((context, message) -> {
      if (message instanceof Done) {
        return Behaviors.stopped();
      }
      context.pipeToSelf(task.get(), (done, failure) -> Done.done());
      return Behaviors.same();
    });
  }
}
