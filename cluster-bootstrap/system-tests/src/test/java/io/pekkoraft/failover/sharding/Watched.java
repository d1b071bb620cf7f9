package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.Report;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Reports to {@link Trace} when an entity or singleton starts, gets its stop message, and stops.
 */
final class Watched extends BehaviorInterceptor<String, String> {
  static final String STOP = "stop";

  private final long instance = ThreadLocalRandom.current().nextLong();

  private Watched(String entity) {
    super(String.class);
    Report.say("started", instance, entity);
  }

  static Behavior<String> of(String entity, Behavior<String> behavior) {
    return Behaviors.intercept(() -> new Watched(entity), behavior);
  }

  @Override
  public Behavior<String> aroundReceive(
      TypedActorContext<String> context, String message, ReceiveTarget<String> target) {
    if (message.equals(STOP)) {
      Report.say("told", instance);
    }
    return target.apply(context, message);
  }

  @Override
  public Behavior<String> aroundSignal(
      TypedActorContext<String> context, Signal signal, SignalTarget<String> target) {
    if (signal instanceof PostStop) {
      Report.say("stopped", instance);
    }
    return target.apply(context, signal);
  }
}
