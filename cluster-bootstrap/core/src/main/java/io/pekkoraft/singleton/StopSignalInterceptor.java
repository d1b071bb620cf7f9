package io.pekkoraft.singleton;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Tells the instance's parent, the {@link Tenure}, how the stop of a singleton's instance goes on.
 * It reports the arrival of the stop message, and after that each reply from Pekko Persistence. The
 * parent can then tell a behavior that is emptying its stash from one that will never stop.
 *
 * <p>A singleton without a stop message gets Pekko's {@code PoisonPill} signal, which stops it
 * unless its behavior handles that signal. A persistent behavior does so in order to empty its
 * stash before it stops. A behavior with a catch-all signal handler also handles it, but never
 * stops.
 */
final class StopSignalInterceptor extends BehaviorInterceptor<Object, Object> {
  private final Object stopMessage;
  private final ActorRef<Object> tenure;
  private boolean isStopping;

  StopSignalInterceptor(Object stopMessage, ActorRef<Object> tenure) {
    super(Object.class);
    this.stopMessage = stopMessage;
    this.tenure = tenure;
  }

  @Override
  public Behavior<Object> aroundSignal(
      TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
    if (!signal.equals(stopMessage)) {
      return target.apply(context, signal);
    }
    onStop();
    Behavior<Object> next = target.apply(context, signal);
    return Behavior.isUnhandled(next) ? Behaviors.stopped() : next;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The library sends this very object.
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
    if (message == stopMessage) {
      onStop();
    } else if (isStopping && isFromPersistence(message)) {
      tenure.tell(Tenure.Command.PROGRESS);
    }
    return target.apply(context, message);
  }

  private void onStop() {
    isStopping = true;
    tenure.tell(Tenure.Command.STOP_ARRIVED);
  }

  /** Compares class names, because Pekko Persistence may not be on the class path. */
  private static boolean isFromPersistence(Object message) {
    String type = message.getClass().getName();
    return type.startsWith("org.apache.pekko.persistence.JournalProtocol")
        || type.startsWith("org.apache.pekko.persistence.typed.state.internal.");
  }
}
