package shop;

import io.pekkoraft.journal.RaftJournal;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** An entity that counts visits, and stores each one as an event in the replicated journal. */
final class Visits extends EventSourcedBehavior<CompletableFuture<Integer>, String, Integer> {
  private Visits() {
    super(PersistenceId.of("Visits", "shop"));
  }

  /** Stores an event, and returns how many there are. */
  static int add(ActorSystem<?> system) throws Exception {
    RaftJournal.get(system).whenReady(Duration.ofMinutes(1)).toCompletableFuture().join();
    CompletableFuture<Integer> count = new CompletableFuture<>();
    system.systemActorOf(new Visits(), "visits", Props.empty()).tell(count);
    return count.get(1, TimeUnit.MINUTES);
  }

  @Override
  public Integer emptyState() {
    return 0;
  }

  @Override
  public CommandHandler<CompletableFuture<Integer>, String, Integer> commandHandler() {
    return (count, answer) -> Effect().persist("visit").thenRun(answer::complete);
  }

  @Override
  public EventHandler<Integer, String> eventHandler() {
    return (count, visit) -> count + 1;
  }
}
