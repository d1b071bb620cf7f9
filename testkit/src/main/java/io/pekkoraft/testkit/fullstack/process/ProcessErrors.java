package io.pekkoraft.testkit.fullstack.process;

import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.purity.HandlerPurity;
import io.pekkoraft.testkit.search.Oversights;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.internal.AdaptMessage;
import org.apache.pekko.actor.typed.internal.BehaviorImpl;
import org.apache.pekko.actor.typed.internal.UnstashException;
import org.apache.pekko.actor.typed.internal.adapter.ActorAdapter;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.dispatch.sysmsg.Failed;
import org.apache.pekko.dispatch.sysmsg.Recreate;
import org.apache.pekko.dispatch.sysmsg.Resume;
import org.apache.pekko.dispatch.sysmsg.SystemMessage;
import org.apache.pekko.dispatch.sysmsg.Terminate;
import org.apache.pekko.event.Logging;
import org.apache.pekko.pattern.HandleBackoff;
import org.jspecify.annotations.Nullable;

/**
 * Finds the errors of the application in one simulated process, and passes them to the run's {@link
 * Oversights}. It reads no log.
 *
 * <p>An exception stops an actor in one of two ways. Either the actor tells its parent that it has
 * failed, and the parent answers with {@code Terminate}. Or a typed supervisor inside the actor
 * gives up, and returns a failed behavior. This class watches both.
 */
public final class ProcessErrors implements ApplicationErrors.Listener {
  /** The field with the behavior of a typed actor. Its name depends on the version of Scala. */
  private static final Field BEHAVIOR =
      Arrays.stream(ActorAdapter.class.getDeclaredFields())
          .filter(field -> field.getType() == Behavior.class && field.trySetAccessible())
          .findFirst()
          .orElseThrow();

  private final MachineBoot boot;

  /** The actors that have failed, and wait for the decision of their parents. */
  private final Map<ActorRef, Throwable> undecided = new HashMap<>();

  /** The exception that has last stopped an actor. It may be seen in both ways. */
  private @Nullable Throwable lastCause;

  ProcessErrors(MachineBoot boot) {
    this.boot = boot;
  }

  private Oversights oversights() {
    return boot.machine().world().oversights();
  }

  /** Reports an error, unless it is only a consequence of the end of the process. */
  @Override
  public void error(String what, Throwable thrown) {
    if (!boot.isOver() && boot.time().isSimulationThread()) {
      oversights().error("in " + boot.machine().name() + ", " + what, thrown);
    }
  }

  @Override
  public void requested(Object request, CompletionStage<?> reply) {
    if (boot.time().isSimulationThread()) {
      Machine machine = boot.machine();
      machine
          .world()
          .story()
          .request(() -> machine.name() + " asks " + request, reply.toCompletableFuture());
    }
  }

  @Override
  public void starts(Object definition) {
    if (oversights().isOn()) {
      HandlerPurity.check((Replicated<?>) definition, this);
    }
  }

  // --- callbacks

  @Override
  public <R> CompletionStage<R> watchingCallbacks(CompletionStage<R> reply) {
    return oversights().isOn() && boot.time().isSimulationThread() ? WatchedReply.of(reply) : reply;
  }

  /** See {@link InjectedProcess#watch}. */
  Supplier<Runnable> watch(Object callback) {
    ActorCell actor = boot.runningActor();
    if (actor == null || !oversights().isOn() || !ActorObjects.mayUseAny(callback)) {
      return () -> () -> {};
    }
    return () -> {
      // A stage that is already complete may run its callback at once, inside the actor.
      if (actor.equals(boot.runningActor())) {
        return () -> {};
      }
      ActorObjects before = new ActorObjects(callback);
      long turns = boot.actorTurns();
      return () -> {
        // While a callback is blocked, the actor itself may make a change.
        String changed = turns == boot.actorTurns() ? before.changedPartOf(actor) : null;
        if (changed != null) {
          raced(actor, callback, changed);
        }
      };
    };
  }

  private void raced(ActorCell actor, Object callback, String changed) {
    error(
        "a callback has changed the actor " + actor.self().path().toStringWithoutAddress(),
        new IllegalStateException(
            ("a callback in %s has changed %s. In production it runs on another thread than the"
                    + " actor. Send the result to the actor with context.pipeToSelf or context.ask")
                .formatted(callback.getClass().getNestHost().getName(), changed)));
  }

  /** See {@link InjectedProcess#threw}. */
  void threw(Object callback, Throwable thrown, BooleanSupplier isSeen) {
    if (oversights().isOn() && !boot.isOver() && !UserRequests.isOfLibrary(callback.getClass())) {
      oversights()
          .errorUnless(
              isSeen,
              "in %s, a callback in %s threw, and no code looks at its stage"
                  .formatted(boot.machine().name(), callback.getClass().getNestHost().getName()),
              thrown);
    }
  }

  // --- actors that stop

  /** Follows the system messages by which a parent supervises its children. */
  @SuppressWarnings("ReferenceEquality") // a parent that escalates throws the same exception
  void supervises(ActorCell receiver, SystemMessage message) {
    if (message instanceof Failed failed) {
      undecided.values().removeIf(escalated -> escalated == failed.cause());
      // Pekko's classic backoff supervisor stops a failed child in order to start it again.
      if (!(receiver.actor() instanceof HandleBackoff)) {
        undecided.put(failed.child(), failed.cause());
      }
    } else if (message instanceof Recreate || message instanceof Resume) {
      undecided.remove(receiver.self());
    } else if (message instanceof Terminate) {
      Throwable cause = undecided.remove(receiver.self());
      if (cause instanceof ActorAdapter.TypedActorFailedException typed) {
        stopped(receiver.self(), typed.cause());
      } else if (cause != null) {
        stopped(receiver.self(), cause);
      }
    }
  }

  private void stopped(ActorRef actor, Throwable cause) {
    Throwable thrown = cause instanceof UnstashException<?> unstash ? unstash.cause() : cause;
    if (!isOfLibrary(actor.path()) && !thrown.equals(lastCause)) {
      lastCause = thrown;
      error("an exception has stopped the actor " + actor.path().toStringWithoutAddress(), thrown);
    }
  }

  /** The library's own actors may stop on purpose, for example if a log is damaged. */
  private static boolean isOfLibrary(ActorPath actor) {
    String path = actor.toStringWithoutAddress();
    return path.startsWith("/system/raft-") || path.startsWith("/system/pekko-raft-");
  }

  /** Returns props whose actor reports a failed behavior, if they are those of a typed actor. */
  Props watched(Props props, ActorPath actor) {
    if (!oversights().isOn() || isOfLibrary(actor) || props.actorClass() != ActorAdapter.class) {
      return props;
    }
    return Props.create(ActorAdapter.class, () -> watched(props.newActor()))
        .withDeploy(props.deploy());
  }

  private ActorAdapter<?> watched(Actor actor) throws IllegalAccessException {
    ActorAdapter<?> typed = (ActorAdapter<?>) actor;
    BEHAVIOR.set(typed, watched(typed.currentBehavior()));
    return typed;
  }

  /** Wraps a behavior so that its failure is reported. */
  public static <M> Behavior<M> watched(Behavior<M> behavior) {
    return Behavior.isAlive(behavior) ? Behaviors.intercept(Watcher::new, behavior) : behavior;
  }

  private static final class Watcher<M> extends BehaviorInterceptor<M, M> {
    @SuppressWarnings("unchecked") // with Object.class, all messages are intercepted
    Watcher() {
      super((Class<M>) Object.class);
    }

    @Override
    public Behavior<M> aroundStart(TypedActorContext<M> context, PreStartTarget<M> target) {
      return checked(context, target.start(context));
    }

    @Override
    public Behavior<M> aroundReceive(
        TypedActorContext<M> context, M message, ReceiveTarget<M> target) {
      return checked(context, target.apply(context, message));
    }

    @Override
    public Behavior<M> aroundSignal(
        TypedActorContext<M> context, Signal signal, SignalTarget<M> target) {
      return checked(context, target.apply(context, signal));
    }

    private Behavior<M> checked(TypedActorContext<M> context, Behavior<M> next) {
      if ((Object) next instanceof BehaviorImpl.FailedBehavior failed) {
        ActorRef self = Adapter.toClassic(context.asJava().getSelf());
        MachineBoot.current().errors().stopped(self, failed.cause());
      }
      return next;
    }
  }

  // --- references that belong to another process

  /**
   * Reports a message that another process sends through one of this process's references. No fault
   * of the network could affect such a message. The result of {@code pipeToSelf} is allowed,
   * because a stand-in for a database may complete a stage while it serves another process.
   */
  void checkSender(ActorRef recipient, Object message) {
    MachineBoot sender = MachineBoot.currentOrNull();
    if (sender != null
        && sender.machine() != boot.machine()
        && !(message instanceof AdaptMessage || message instanceof Logging.LogEvent)) {
      sender
          .errors()
          .error(
              "%s went around the network to %s"
                  .formatted(
                      message.getClass().getSimpleName(),
                      recipient.path().toStringWithoutAddress()),
              new IllegalStateException(
                  ("the ActorRef belongs to the process %s. Pass it to %s in a message, or convert"
                          + " it with the ActorRefResolver of each process")
                      .formatted(boot.machine().name(), sender.machine().name())));
    }
  }
}
