package io.pekkoraft.singleton;

import io.pekkoraft.values.ValueClass;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.internal.InterceptorImpl;
import org.apache.pekko.actor.typed.internal.RestartSupervisor;
import org.jspecify.annotations.Nullable;

/**
 * Tells the counters when a supervisor inside a singleton's behavior waits to restart it. The actor
 * lives on during a back-off, so nothing else shows that it does no work.
 */
final class BackOffWatch extends BehaviorInterceptor<Object, Object> {
  /** The supervisor's field that is set from a failure until the restart. */
  private static final @Nullable Field RESTARTING =
      Stream.of(RestartSupervisor.class.getDeclaredFields())
          .filter(field -> field.getName().endsWith("restartingInProgress"))
          .filter(Field::trySetAccessible)
          .findAny()
          .orElse(null);

  private final SingletonCounters counters;
  private final List<RestartSupervisor<?, ?>> supervisors = new ArrayList<>();
  private boolean isWaiting;

  BackOffWatch(SingletonCounters counters) {
    super(Object.class);
    this.counters = counters;
  }

  @Override
  public Behavior<Object> aroundStart(
      TypedActorContext<Object> context, PreStartTarget<Object> target) {
    return inspected(target.start(context), context);
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
    return inspected(target.apply(context, message), context);
  }

  @Override
  public Behavior<Object> aroundSignal(
      TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
    return inspected(target.apply(context, signal), context);
  }

  private Behavior<Object> inspected(Behavior<Object> next, TypedActorContext<Object> context) {
    Behavior<Object> started = Behavior.start(next, context);
    if (started instanceof InterceptorImpl<?, ?>) {
      findSupervisors(started);
    }
    if (isWaiting != isRestarting()) {
      isWaiting = !isWaiting;
      counters.backsOff(isWaiting);
    }
    return started;
  }

  private void findSupervisors(Behavior<?> outermost) {
    supervisors.clear();
    for (Behavior<?> one = outermost;
        one instanceof InterceptorImpl<?, ?> wrapper;
        one = wrapper.nestedBehavior()) {
      if (wrapper.interceptor() instanceof RestartSupervisor<?, ?> supervisor) {
        supervisors.add(supervisor);
      }
    }
  }

  private boolean isRestarting() {
    for (RestartSupervisor<?, ?> supervisor : supervisors) {
      if (RESTARTING != null && ValueClass.read(RESTARTING, supervisor) != null) {
        return true;
      }
    }
    return false;
  }
}
