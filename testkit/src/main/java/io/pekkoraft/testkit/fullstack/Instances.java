package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Observes the instances of one singleton in all processes of an {@link ApplicationCluster}, and
 * fails the test if two instances act at the same time. Create one observer for each run, and wrap
 * the singleton's behaviour with {@link #observed}:
 *
 * <pre>{@code
 * Instances instances = Instances.of("invoice-numbers");
 * RaftSingletonActor<Command> singleton =
 *     RaftSingletonActor.of(
 *         token -> instances.observed(token.value(), InvoiceNumbers.create(table, token)),
 *         "invoice-numbers");
 * }</pre>
 *
 * <p>An instance <em>acts</em> when it starts, handles a message, or handles a signal other than
 * {@code PostStop} and {@code PreRestart}. Two rules are checked. An instance must not act after an
 * instance with a greater fencing token has acted. Two processes must not have the same token.
 */
@StableApi
public final class Instances {
  private static final String INVARIANT = "one instance acts at a time";

  private final String name;
  private final List<Instance> begun = new ArrayList<>();
  private final Map<Long, MachineBoot> owners = new HashMap<>();
  private long newestToken;
  private long acts;

  private static final class Instance {
    private final MachineBoot boot;
    private final long token;
    private boolean stopped;

    Instance(MachineBoot boot, long token) {
      this.boot = boot;
      this.token = token;
    }

    VirtualWorld world() {
      return boot.machine().world();
    }
  }

  private Instances(String name) {
    this.name = name;
  }

  /**
   * Creates an observer for one singleton.
   *
   * @param name the name to use in failure reports
   */
  public static Instances of(String name) {
    return new Instances(name);
  }

  /**
   * Wraps the behaviour of an instance so that it is observed.
   *
   * @param token the instance's fencing token
   */
  public <M> Behavior<M> observed(long token, Behavior<M> behavior) {
    return Behaviors.setup(context -> {
      Instance instance = begins(token);
      return Behaviors.intercept(() -> new Observer<>(instance), behavior);
    });
  }

  /**
   * Returns the number of instances that have started and have neither stopped nor died with their
   * process. Paused instances count.
   */
  public int alive() {
    return (int) begun.stream().filter(one -> !one.stopped && !one.boot.isOver()).count();
  }

  /**
   * Returns the names of the processes whose instances are {@link #alive}, in the order in which
   * the instances started.
   */
  public List<String> processes() {
    return begun.stream()
        .filter(one -> !one.stopped && !one.boot.isOver())
        .map(one -> one.boot.machine().name())
        .toList();
  }

  /** Returns the greatest token of any instance that has acted, or 0 if none has. */
  public long newestToken() {
    return newestToken;
  }

  /** Returns the tokens of all instances that have started, in the order of their starts. */
  public List<Long> tokens() {
    return begun.stream().map(one -> one.token).toList();
  }

  /** Returns how often any instance has acted. */
  public long acts() {
    return acts;
  }

  private Instance begins(long token) {
    Instance instance = new Instance(MachineBoot.current(), token);
    begun.add(instance);
    String process = instance.boot.machine().name();
    instance.world().listener().begins(instance.boot.machine(), name, token);
    instance.world().note(process, name + " begins, token " + token);
    MachineBoot owner = owners.putIfAbsent(token, instance.boot);
    if (owner != null && owner != instance.boot) {
      instance
          .world()
          .violation(INVARIANT, name + ": token " + token + " is held by two processes");
    }
    acts(instance);
    return instance;
  }

  private void acts(Instance instance) {
    acts++;
    if (instance.token < newestToken) {
      instance
          .world()
          .violation(
              INVARIANT,
              name
                  + " with token "
                  + instance.token
                  + " acts in "
                  + instance.boot.machine().name()
                  + " after "
                  + newestToken
                  + " has acted");
    }
    newestToken = instance.token;
  }

  private void stops(Instance instance) {
    instance.stopped = true;
    instance.world().listener().stops(instance.boot.machine(), name, instance.token);
    instance
        .world()
        .note(instance.boot.machine().name(), name + " has stopped, token " + instance.token);
  }

  private final class Observer<M> extends BehaviorInterceptor<M, M> {
    private final Instance instance;

    @SuppressWarnings("unchecked") // with Object.class, all messages are intercepted
    Observer(Instance instance) {
      super((Class<M>) Object.class);
      this.instance = instance;
    }

    @Override
    public Behavior<M> aroundReceive(TypedActorContext<M> ctx, M message, ReceiveTarget<M> target) {
      acts(instance);
      return target.apply(ctx, message);
    }

    @Override
    public Behavior<M> aroundSignal(
        TypedActorContext<M> ctx, Signal signal, SignalTarget<M> target) {
      if (signal instanceof PostStop || signal instanceof PreRestart) {
        stops(instance);
      } else {
        acts(instance);
      }
      return target.apply(ctx, signal);
    }
  }
}
