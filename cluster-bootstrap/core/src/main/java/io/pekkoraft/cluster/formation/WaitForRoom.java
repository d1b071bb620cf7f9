package io.pekkoraft.cluster.formation;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.persistence.FullLogRetry;
import org.apache.pekko.actor.ActorContext;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.Persistence;

/**
 * Makes a typed persistent actor retry its write while the write-ahead log is full; see {@link
 * FullLogRetry}.
 */
final class WaitForRoom extends BehaviorInterceptor<Object, Object> {
  private final String plugin;

  private WaitForRoom(String plugin) {
    super(Object.class);
    this.plugin = plugin;
  }

  static <T> Behavior<T> around(String journalPlugin, Behavior<T> persistent) {
    return Behaviors.intercept(
            () -> new WaitForRoom(journalPlugin), persistent.<Object>unsafeCast())
        .unsafeCast();
  }

  @Override
  public Behavior<Object> aroundReceive(
      TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
    ActorContext classic = Adapter.toClassic(context.asJava());
    boolean isTaken =
        FullLogRetry.takes(
            message,
            classic,
            () -> Persistence.get(classic.system()).journalFor(plugin, ConfigFactory.empty()));
    return isTaken ? Behaviors.same() : target.apply(context, message);
  }
}
