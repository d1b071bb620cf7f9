package io.pekkoraft.cluster.formation;

import io.pekkoraft.persistence.RecoveryPermits;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Lets a typed persistent actor recover without waiting for Pekko's permit; see {@link
 * RecoveryPermits}. The actor grants itself a permit and later gets Pekko's too, so this
 * interceptor delivers the first permit and drops the second.
 */
final class OwnRecoveryPermit extends BehaviorInterceptor<Object, Object> {
  private boolean isGranted;

  private OwnRecoveryPermit() {
    super(Object.class);
  }

  /** Wraps a persistent behavior. Call this once, when the actor starts. */
  static <T> Behavior<T> around(ActorContext<T> context, Behavior<T> persistent) {
    if (!RecoveryPermits.areSkipped(context.getSystem().classicSystem())) {
      return persistent;
    }
    RecoveryPermits.grant(Adapter.toClassic(context.getSelf()));
    return Behaviors.intercept(OwnRecoveryPermit::new, persistent.<Object>unsafeCast())
        .unsafeCast();
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
    if (RecoveryPermits.GRANTED.equals(message)) {
      if (isGranted) {
        return Behaviors.same();
      }
      isGranted = true;
    }
    return target.apply(context, message);
  }
}
