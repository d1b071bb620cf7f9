package io.pekkoraft.singleton;

import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.ChildActorPath;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.LocalActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.internal.PoisonPill$;
import org.apache.pekko.actor.typed.internal.adapter.PropsAdapter;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageDispatcher;
import scala.Option;

/**
 * Creates the actor of a singleton's instance, with an {@link InstanceQueue} around the mailbox
 * that the application has chosen. It does not use {@code spawn}, because a deployment in the
 * configuration could then replace that queue, and the instance would run without a lease.
 */
final class InstanceActor {
  private static final String NAME = "instance";
  private static final String SAME_AS_PARENT = "..";

  private InstanceActor() {}

  /**
   * Starts the instance as a child of the {@link Tenure} actor that manages it, and returns the
   * instance's mailbox.
   */
  static <M> InstanceQueue start(
      ActorContext<Object> tenure,
      RaftSingletonActor<M> singleton,
      Behavior<Object> behavior,
      long token,
      BooleanSupplier mayAct,
      Tenure.Local local) {
    ActorCell parent = (ActorCell) Adapter.toClassic(tenure);
    ActorSystemImpl system = parent.systemImpl();
    ActorPath path = new ChildActorPath(parent.self().path(), NAME, ActorCell.newUid());
    Props props =
        deployed(
            PropsAdapter.apply(
                () -> awaitingStart(behavior, stopMessage(singleton), tenure.getSelf()),
                singleton.props(),
                /* rethrowTypedFailure= */ true),
            parent,
            path);
    MessageDispatcher dispatcher = system.dispatchers().lookup(props.dispatcher());
    MailboxType chosen =
        system.mailboxes().getMailboxType(props, dispatcher.configurator().config());
    MailboxType pausable =
        (owner, ofOwner) ->
            new InstanceQueue(
                system, owner.get(), chosen.create(owner, ofOwner), token, mayAct, local);
    LocalActorRef actor =
        new LocalActorRef(system, props, dispatcher, pausable, parent.self(), path);
    if (!(actor.underlying().mailbox().messageQueue() instanceof InstanceQueue queue)) {
      throw new IllegalArgumentException(
          "The singleton '%s' cannot run on the dispatcher '%s', which gives it no mailbox of its own. Choose another dispatcher."
              .formatted(singleton.name(), props.dispatcher()));
    }
    parent.reserveChild(NAME);
    parent.initChild(actor);
    actor.start();
    return queue;
  }

  /**
   * Returns the singleton's stop message, or Pekko's {@code PoisonPill} signal if it has none. A
   * persistent behavior that gets this signal handles its stashed messages before it stops.
   */
  static Object stopMessage(RaftSingletonActor<?> singleton) {
    return singleton.stopMessage().isPresent()
        ? singleton.stopMessage().get()
        : PoisonPill$.MODULE$;
  }

  /**
   * Defers the behavior's setup to the first message. The mailbox delivers messages only while the
   * lease is valid, so the setup also waits for the lease.
   */
  private static Behavior<Object> awaitingStart(
      Behavior<Object> own, Object stopMessage, ActorRef<Object> tenure) {
    Behavior<Object> behavior =
        Behaviors.intercept(() -> new StopSignalInterceptor(stopMessage, tenure), own);
    return Behaviors.receive(
        (context, start) -> Behavior.validateAsInitial(Behavior.start(behavior, context)));
  }

  /**
   * Applies the configured deployment. As for any actor, its dispatcher and mailbox override the
   * ones that were chosen in the code.
   */
  private static Props deployed(Props fromCode, ActorCell parent, ActorPath path) {
    Props props = fromCode;
    Option<Deploy> deployment = parent.provider().deployer().lookup(path);
    if (deployment.isDefined() && !deployment.get().dispatcher().isEmpty()) {
      props = props.withDispatcher(deployment.get().dispatcher());
    }
    if (deployment.isDefined() && !deployment.get().mailbox().isEmpty()) {
      props = props.withMailbox(deployment.get().mailbox());
    }
    return props.dispatcher().equals(SAME_AS_PARENT)
        ? props.withDispatcher(parent.props().dispatcher())
        : props;
  }
}
