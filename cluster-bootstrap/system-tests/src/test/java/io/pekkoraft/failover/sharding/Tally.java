package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.Report;
import java.time.Duration;
import java.util.OptionalLong;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * A persistent entity that counts its events, and reports each run of its command handler for
 * {@link History}. A command has two words. The first is either {@code get} or the event to add,
 * and the second is the actor path for the reply.
 */
final class Tally extends EventSourcedBehavior<String, String, Long> {
  static final String TYPE = "Tally";

  private final String id;
  private final ActorPath path;
  private final ActorRefResolver resolver;
  private long instance;
  private OptionalLong writingSinceNanos = OptionalLong.empty();

  private Tally(String id, ActorContext<String> context) {
    // The entity restarts after a journal failure. If it stopped instead, Pekko would not start the
    // singleton again.
    super(
        PersistenceId.of(TYPE, id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(1), 0));
    this.id = id;
    this.path = context.getSelf().path();
    this.resolver = ActorRefResolver.get(context.getSystem());
  }

  static Behavior<String> create(String id) {
    return Watched.of(id, Behaviors.setup(context -> new Tally(id, context)));
  }

  @Override
  public SignalHandler<Long> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), count -> instance = System.nanoTime())
        .onSignal(
            PreRestart.instance(),
            count -> writingSinceNanos.ifPresent(began -> Report.say("write-failed", began)))
        .build();
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<String, String, Long> commandHandler() {
    return (count, command) -> {
      if (command.equals(Watched.STOP)) {
        return Effect().stop();
      }
      long began = System.nanoTime();
      long taken = TimedMailbox.takenNanos(path).orElse(began);
      Report.say("began", id, instance, taken, began, count);
      String[] words = command.split(" ", 2);
      ActorRef<Long> replyTo = resolver.resolveActorRef(words[1]);
      if (words[0].equals("get")) {
        return Effect().reply(replyTo, count);
      }
      writingSinceNanos = OptionalLong.of(began);
      return Effect()
          .persist(words[0])
          .thenRun((Long stored) -> {
            writingSinceNanos = OptionalLong.empty();
            Report.say("confirmed", id, instance, stored, words[0]);
            replyTo.tell(stored);
          });
    };
  }

  @Override
  public EventHandler<Long, String> eventHandler() {
    return (count, event) -> count + 1;
  }
}
