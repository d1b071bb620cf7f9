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
 * Messages that Artery carries. They name their process as their sender, which typed actors do not
 * by themselves, so that the receiver knows who speaks.
 */
final class OverArtery {
  private OverArtery() {}

  /**
   * An actor of another process.
   *
   * @param path with its address
   */
  static Transport.Recipient recipient(ActorSystem<?> from, String path) {
    ActorRef remote = Adapter.toClassic(ActorRefResolver.get(from).resolveActorRef(path));
    ActorRef self = ((ExtendedActorSystem) Adapter.toClassic(from)).systemGuardian();
    return message -> remote.tell(message, self);
  }

  /**
   * An actor that hears of such messages only those that their process may say.
   *
   * @param maySay asked with the Artery address of the process
   */
  static <T, M extends T> Behavior<T> checked(
      Behavior<T> behavior, Class<M> messages, BiPredicate<String, M> maySay) {
    return Behaviors.intercept(() -> new Check<T, M>(messages, maySay), behavior).unsafeCast();
  }

  private static final class Check<T, M extends T> extends BehaviorInterceptor<M, T> {
    private final BiPredicate<String, M> maySay;

    Check(Class<M> messages, BiPredicate<String, M> maySay) {
      super(messages);
      this.maySay = maySay;
    }

    @Override
    public Behavior<T> aroundReceive(
        TypedActorContext<M> context, M message, ReceiveTarget<T> target) {
      Address from = Adapter.toClassic(context.asJava()).sender().path().address();
      boolean isOurs = !from.hasGlobalScope(); // or the TCP transport's, which has asked already
      return isOurs || maySay.test(from.toString(), message)
          ? target.apply(context, message)
          : Behaviors.same();
    }
  }
}
