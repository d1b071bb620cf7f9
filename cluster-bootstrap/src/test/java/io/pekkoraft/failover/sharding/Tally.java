package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.Report;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/**
 * A persistent entity that counts its events, and reports its handlers for {@link History}. A
 * command is {@code add} or {@code get}, a space, and the path for the reply.
 */
final class Tally extends EventSourcedBehavior<String, String, Long> {
  static final String TYPE = "Tally";

  private final String id;
  private final ActorRefResolver resolver;
  private final long instance = System.nanoTime();

  private Tally(String id, ActorRefResolver resolver) {
    super(PersistenceId.of(TYPE, id));
    this.id = id;
    this.resolver = resolver;
  }

  static Behavior<String> create(String id) {
    return Behaviors.setup(context -> new Tally(id, ActorRefResolver.get(context.getSystem())));
  }

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public CommandHandler<String, String, Long> commandHandler() {
    return (count, command) -> {
      long began = System.nanoTime();
      Report.say("began", id, instance, began, count);
      ActorRef<Long> replyTo =
          resolver.resolveActorRef(command.substring(command.indexOf(' ') + 1));
      return command.startsWith("get")
          ? Effect().reply(replyTo, count)
          : Effect()
              .persist("added")
              .thenRun(
                  (Long stored) -> {
                    Report.say("confirmed", id, instance, stored);
                    replyTo.tell(stored);
                  });
    };
  }

  @Override
  public EventHandler<Long, String> eventHandler() {
    return (count, event) -> count + 1;
  }
}
