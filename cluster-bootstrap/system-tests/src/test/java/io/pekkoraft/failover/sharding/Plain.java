package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.Report;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Actors that store nothing. They answer the commands of a {@link Tally} with 0. */
final class Plain {
  static final String TYPE = "Plain";

  /** The prefix of plain entities' ids, and of the streaming singleton's name. */
  static final String PREFIX = "plain-";

  static final String STREAMING = PREFIX + "singleton";
  static final Duration SLOW_START = Duration.ofMillis(20);
  private static final Duration TICK = Duration.ofMillis(100);

  private Plain() {}

  static Behavior<String> entity(String id) {
    return Watched.of(id, Behaviors.setup(context -> answering(context.getSystem(), () -> {})));
  }

  /**
   * An entity factory that blocks its caller, Pekko's shard actor. The entity stops at its first
   * message.
   */
  static Behavior<String> slowToStart() {
    Waiting.letPass(SLOW_START);
    return Behaviors.receiveMessage(first -> Behaviors.stopped());
  }

  /**
   * Returns a singleton that runs a stream. The stream outlives the actor, unless the actor gets
   * its stop message.
   */
  static Behavior<String> streaming() {
    return Watched.of(
        STREAMING,
        Behaviors.setup(context -> {
          long began = System.nanoTime();
          Runnable report = () -> Report.say("ticked", began, System.nanoTime());
          Cancellable stream =
              Source.tick(Duration.ZERO, TICK, report)
                  .to(Sink.foreach(Runnable::run))
                  .run(context.getSystem());
          return answering(
              context.getSystem(),
              () -> {
                // Reports a last tick. After a freeze, the stream itself may or may not tick
                // before the stop message arrives, and the result must not depend on that.
                report.run();
                stream.cancel();
              });
        }));
  }

  private static Behavior<String> answering(ActorSystem<?> system, Runnable atStopMessage) {
    return Behaviors.receiveMessage(command -> {
      if (command.equals(Watched.STOP)) {
        atStopMessage.run();
        return Behaviors.stopped();
      }
      ActorRefResolver.get(system).<Long>resolveActorRef(command.split(" ", 2)[1]).tell(0L);
      return Behaviors.same();
    });
  }
}
