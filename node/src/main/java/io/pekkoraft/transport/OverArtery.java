package io.pekkoraft.transport;

import java.util.function.BiPredicate;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Sends messages over Artery, and checks where received messages come from. Typed messages have no
 * sender, so these helpers attach a classic sender, from which the receiver learns the sending
 * process.
 */
final class OverArtery {
  private OverArtery() {}

  /**
   * Returns a recipient for a remote actor.
   *
   * @param path the actor's path, including the address
   */
  static Transport.Recipient recipient(ActorSystem<?> from, String path) {
    ActorRef remote = Adapter.toClassic(ActorRefResolver.get(from).resolveActorRef(path));
    ActorRef self = ((ExtendedActorSystem) Adapter.toClassic(from)).systemGuardian();
    return message -> remote.tell(message, self);
  }

  /**
   * Wraps a behaviour so that it drops messages of the given type from unexpected processes.
   *
   * @param checkSender tests the sender's Artery address and the message
   */
  static <T, M extends T> Behavior<T> checked(
      Behavior<T> behavior, Class<M> messages, BiPredicate<String, M> checkSender) {
    return Behaviors.intercept(() -> new Check<T, M>(messages, checkSender), behavior).unsafeCast();
  }

  private static final class Check<T, M extends T> extends BehaviorInterceptor<M, T> {
    private final BiPredicate<String, M> checkSender;

    Check(Class<M> messages, BiPredicate<String, M> checkSender) {
      super(messages);
      this.checkSender = checkSender;
    }

    @Override
    public Behavior<T> aroundReceive(
        TypedActorContext<M> context, M message, ReceiveTarget<T> target) {
      Address from = Adapter.toClassic(context.asJava()).sender().path().address();
      boolean isOurs = !from.hasGlobalScope(); // local, or already checked by the TCP transport
      return isOurs || checkSender.test(from.toString(), message)
          ? target.apply(context, message)
          : Behaviors.same();
    }
  }
}
