package io.pekkoraft.singleton;

import io.pekkoraft.time.TimeAndChance;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.internal.RestartSupervisor;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Notices that the token of one instance is refused although its lease is valid. That happens when
 * a recovered node has run the singleton for a while, and has then given way to the old group. A
 * supervisor keeps the token, so only a new assignment helps.
 *
 * <p>{@link Fenced} reports a refusal. A check in the application's own statements shows only as an
 * instance that its supervisor restarts again and again, so that counts as a refusal too.
 */
final class TokenWatch {
  private static final int RESTARTS_IN_A_ROW = 10;

  /** Restarts that are further apart than this are not in a row. */
  private static final Duration LONGEST_GAP = Duration.ofMinutes(1);

  /**
   * The instances of all actor systems in this JVM, because {@link Fenced} gets only a token. The
   * references are weak, so that an actor system that never stopped its actors can be collected.
   */
  private static final Queue<WeakReference<TokenWatch>> ALL = new ConcurrentLinkedQueue<>();

  private final FencingToken token;
  private final Runnable onRefusal;

  private TokenWatch(FencingToken token, Runnable onRefusal) {
    this.token = token;
    this.onRefusal = onRefusal;
  }

  /**
   * Watches a token for as long as the result is referenced.
   *
   * @param onRefusal may be called on any thread, and more than once
   */
  static TokenWatch watch(FencingToken token, Runnable onRefusal) {
    TokenWatch watch = new TokenWatch(token, onRefusal);
    ALL.removeIf(one -> one.get() == null);
    ALL.add(new WeakReference<>(watch));
    return watch;
  }

  /** Does nothing unless a singleton was given this token. */
  @SuppressWarnings("ReferenceEquality") // Simulated clusters in one JVM have equal tokens.
  static void report(FencingToken refused) {
    for (WeakReference<TokenWatch> one : ALL) {
      TokenWatch watch = one.get();
      if (watch != null && watch.token == refused) {
        watch.onRefusal.run();
      }
    }
  }

  /** Returns the behavior of the instance, which gets the watched token. */
  Behavior<Object> behaviorOf(RaftSingletonActor<?> singleton) {
    Behavior<Object> own = singleton.behavior(token).unsafeCast();
    return singleton.usesToken() ? Behaviors.intercept(Restarts::new, own) : own;
  }

  /** Counts the restarts by the supervisors with back-off inside a behavior. */
  private final class Restarts extends BehaviorInterceptor<Object, Object> {
    private int inARow;
    private long lastNanos;

    Restarts() {
      super(Object.class);
    }

    @Override
    public Behavior<Object> aroundReceive(
        TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
      return target.apply(context, message);
    }

    @Override
    public Behavior<Object> aroundSignal(
        TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
      if (signal instanceof RestartSupervisor.ScheduledRestart) {
        long now = TimeAndChance.of(context.asJava().getSystem()).monotonicNanos();
        inARow = now - lastNanos > LONGEST_GAP.toNanos() ? 1 : inARow + 1;
        lastNanos = now;
        if (inARow >= RESTARTS_IN_A_ROW) {
          onRefusal.run();
        }
      }
      return target.apply(context, signal);
    }
  }
}
