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
 * Tells the counters when a supervisor inside a singleton's behavior waits to restart it, or
 * restarts it at nearly every message. The actor lives on, so nothing else shows that it does no
 * work.
 */
final class RestartWatch extends BehaviorInterceptor<Object, Object> {
  /** The supervisor's field that is set from a failure until the restart. */
  private static final @Nullable Field RESTARTING = supervisorField("restartingInProgress");

  /** The field that gets a new object at each restart without a back-off or a limit. */
  private static final @Nullable Field DEADLINE = supervisorField("deadline");

  /** An instance that gets more messages than this between two restarts does some work. */
  private static final int MESSAGES_OF_WORK = 5;

  private static final int RESTARTS_WITHOUT_WORK = 10;

  private final SingletonCounters counters;
  private final List<RestartSupervisor<?, ?>> supervisors = new ArrayList<>();
  private boolean isWaiting;
  private @Nullable Object deadline;
  private long messages;
  private long restartsWithoutWork;

  RestartWatch(SingletonCounters counters) {
    super(Object.class);
    this.counters = counters;
  }

  private static @Nullable Field supervisorField(String name) {
    return Stream.of(RestartSupervisor.class.getDeclaredFields())
        .filter(field -> field.getName().endsWith(name))
        .filter(Field::trySetAccessible)
        .findAny()
        .orElse(null);
  }

  @Override
  public Behavior<Object> aroundStart(
      TypedActorContext<Object> context, PreStartTarget<Object> target) {
    return inspected(target.start(context), context);
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
    messages++;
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
    if (isWaiting != (firstValue(RESTARTING) != null)) {
      isWaiting = !isWaiting;
      counters.backsOff(isWaiting);
    }
    countRestart(firstValue(DEADLINE));
    return started;
  }

  @SuppressWarnings("ReferenceEquality") // Two restarts may have equal deadlines.
  private void countRestart(@Nullable Object newest) {
    if (newest != deadline) {
      deadline = newest;
      restartsWithoutWork = messages > MESSAGES_OF_WORK ? 1 : restartsWithoutWork + 1;
      messages = 0;
      if (restartsWithoutWork >= RESTARTS_WITHOUT_WORK) {
        counters.keepsFailing();
      }
    } else if (messages > MESSAGES_OF_WORK && restartsWithoutWork >= RESTARTS_WITHOUT_WORK) {
      restartsWithoutWork = 0;
      counters.worksAgain();
    }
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

  private @Nullable Object firstValue(@Nullable Field field) {
    for (RestartSupervisor<?, ?> supervisor : supervisors) {
      Object value = field == null ? null : ValueClass.read(field, supervisor);
      if (value != null) {
        return value;
      }
    }
    return null;
  }
}
