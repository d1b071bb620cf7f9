package io.pekkoraft.transport.artery;

import java.time.Duration;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.SystemGuardian;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.tcp.ArteryTcpTransport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the time for which a terminating actor system waits for Artery. Pekko 1.x waits without a
 * deadline until each outbound connection has closed. Sometimes a connection to a peer that cannot
 * be reached does not close, and the actor system then keeps its port and its threads.
 *
 * <p>One second after Artery's time for flushing has ended, this actor stops the actor that waits.
 * The termination then continues with the actors of Pekko's TCP extension, which close all sockets.
 */
public final class ShutdownLimit {
  private static final Logger LOG = LoggerFactory.getLogger(ShutdownLimit.class);
  private static final String FLUSH_TIMEOUT = "pekko.remote.artery.advanced.shutdown-flush-timeout";
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private enum Event {
    POLL,
    OVERDUE,
    ENDED
  }

  private ShutdownLimit() {}

  /** Does nothing unless the system uses Artery over TCP or TLS. */
  public static void start(ActorSystem<?> system) {
    ExtendedActorSystem classic = (ExtendedActorSystem) Adapter.toClassic(system);
    if (classic.provider() instanceof RemoteActorRefProvider remote
        && remote.transport() instanceof ArteryTcpTransport artery) {
      ActorRef<Object> terminator =
          Adapter.toTyped(
              remote.resolveActorRef(classic.systemGuardian().path().child("remoting-terminator")));
      Duration limit = system.settings().config().getDuration(FLUSH_TIMEOUT).plus(CLOSE_TIMEOUT);
      ActorRef<Object> hook =
          system.systemActorOf(
              Behaviors.setup(context -> {
                context.watchWith(terminator, Event.ENDED);
                return waiting(artery, terminator, limit);
              }),
              "pekko-raft.shutdown-limit",
              DispatcherSelector.fromConfig("pekko.actor.internal-dispatcher"));
      classic
          .systemGuardian()
          .tell(SystemGuardian.RegisterTerminationHook$.MODULE$, Adapter.toClassic(hook));
    }
  }

  /** The guardian sends the first message when the termination reaches the hooks. */
  private static Behavior<Object> waiting(
      ArteryTransport artery, ActorRef<Object> terminator, Duration limit) {
    return Behaviors.withTimers(timers ->
        Behaviors.receiveMessage(message -> {
          if (message == Event.ENDED) {
            return Behaviors.stopped();
          } else if (message == Event.OVERDUE) {
            LOG.info("Pekko's remoting has not closed in time, so it is stopped");
            terminator.tell(PoisonPill.getInstance());
          } else if (artery.isShutdown()) {
            timers.startSingleTimer(Event.OVERDUE, limit);
          } else {
            // Artery begins only after the actors that other nodes deployed have stopped.
            timers.startSingleTimer(Event.POLL, POLL_INTERVAL);
          }
          return Behaviors.same();
        }));
  }
}
