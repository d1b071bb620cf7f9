package shop;

import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftReadJournal;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** Stores one event in the replicated journal, and prints its number when a query delivers it. */
public final class Visits extends EventSourcedBehavior<String, String, Integer> {
  private static final PersistenceId ID = PersistenceId.of("Visits", "shop");

  private Visits() {
    super(ID);
  }

  public static void main(String[] arguments) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
    RaftJournal.get(system).whenReady(Duration.ofMinutes(3)).toCompletableFuture().join();
    system.systemActorOf(new Visits(), "visits", Props.empty()).tell("ann");
    RaftReadJournal.get(system)
        .eventsByPersistenceId(ID.id(), 1, 1)
        .runForeach(event -> System.out.println("visitors: " + event.sequenceNr()), system);
  }

  @Override
  public Integer emptyState() {
    return 0;
  }

  @Override
  public CommandHandler<String, String, Integer> commandHandler() {
    return (count, visitor) -> Effect().persist(visitor);
  }

  @Override
  public EventHandler<Integer, String> eventHandler() {
    return (count, visitor) -> count + 1;
  }
}
