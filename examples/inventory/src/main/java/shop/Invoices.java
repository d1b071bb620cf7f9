package shop;

import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/**
 * An event-sourced singleton that gives each order the next invoice number. An order keeps its
 * number, so a caller can ask again after a timeout.
 */
public final class Invoices
    extends EventSourcedBehavior<Invoices.Issue, Invoices.Issued, Invoices.State> {
  /** application.conf binds this interface to Jackson. */
  public interface CborSerializable {}

  public record Issue(String order, ActorRef<Integer> replyTo) implements CborSerializable {}

  public record Issued(String order, int number) implements CborSerializable {}

  public record State(Map<String, Integer> numbers) implements CborSerializable {}

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private Invoices() {
    super(
        PersistenceId.ofUniqueId("invoices"),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2));
  }

  // docs: begin calls
  /** Every process calls this method when it starts. Later calls return the same proxy. */
  public static ActorRef<Issue> init(ActorSystem<?> system) {
    return RaftSingleton.get(system).init(RaftSingletonActor.of(new Invoices(), "invoices"));
  }

  public static CompletionStage<Integer> issue(ActorSystem<?> system, String order) {
    return AskPattern.ask(
        init(system), replyTo -> new Issue(order, replyTo), TIMEOUT, system.scheduler());
  }

  // docs: end

  @Override
  public State emptyState() {
    return new State(Map.of());
  }

  @Override
  public CommandHandler<Issue, Issued, State> commandHandler() {
    return (state, issue) -> {
      Integer known = state.numbers().get(issue.order());
      if (known != null) {
        return Effect().reply(issue.replyTo(), known);
      }
      int number = state.numbers().size() + 1;
      return Effect()
          .persist(new Issued(issue.order(), number))
          .thenReply(issue.replyTo(), stored -> number);
    };
  }

  @Override
  public EventHandler<State, Issued> eventHandler() {
    return (state, issued) -> {
      Map<String, Integer> numbers = new TreeMap<>(state.numbers());
      numbers.put(issued.order(), issued.number());
      return new State(numbers);
    };
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(20, 2);
  }
}
