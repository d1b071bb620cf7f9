package io.pekkoraft.singleton;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.internal.PoisonPill;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Stops a singleton's instance when the {@link PoisonPill} signal arrives, unless the instance's
 * behavior handles that signal. The signal is sent to singletons that have no stop message. A
 * persistent behavior handles the signal in order to empty its stash before it stops. A behavior
 * with a catch-all signal handler also handles it, but never stops. After the signal, this class
 * reports each reply from Pekko Persistence to the instance's parent, the {@link Tenure}. The
 * parent can then tell a behavior that is emptying its stash from one that will never stop.
 */
final class StopSignalInterceptor extends BehaviorInterceptor<Object, Object> {
  private final ActorRef<Object> tenure;
  private boolean isStopDeferred;

  StopSignalInterceptor(ActorRef<Object> tenure) {
    super(Object.class);
    this.tenure = tenure;
  }

  @Override
  public Behavior<Object> aroundSignal(
      TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
    Behavior<Object> next = target.apply(context, signal);
    if (signal instanceof PoisonPill) {
      if (Behavior.isUnhandled(next)) {
        return Behaviors.stopped();
      }
      isStopDeferred = true;
      tenure.tell(Tenure.Command.STOP_DEFERRED);
    }
    return next;
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
    if (isStopDeferred && isFromPersistence(message)) {
      tenure.tell(Tenure.Command.PROGRESS);
    }
    return target.apply(context, message);
  }

  /** Compares class names, because Pekko Persistence may not be on the class path. */
  private static boolean isFromPersistence(Object message) {
    String type = message.getClass().getName();
    return type.startsWith("org.apache.pekko.persistence.JournalProtocol")
        || type.startsWith("org.apache.pekko.persistence.typed.state.internal.");
  }
}
