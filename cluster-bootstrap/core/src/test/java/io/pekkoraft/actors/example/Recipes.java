package io.pekkoraft.actors.example;

import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.ReplicatedRequest;
import io.pekkoraft.structures.MapUpdate;
import io.pekkoraft.structures.RaftCounter;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.WatchException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.javadsl.RestartSource;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** The shorter examples of docs/actors-and-streams.md. */
final class Recipes {

  private Recipes() {}

  static CompletionStage<Integer> left(
      ActorSystem<?> system, ActorRef<ReplicatedRequest<Integer>> stock) {
    // docs: begin ask
    CompletionStage<Integer> left =
        AskPattern.askWithStatus(
            stock,
            replyTo -> ReplicatedRequest.state(replyTo),
            Duration.ofSeconds(15),
            system.scheduler());
    // docs: end
    return left;
  }

  // docs: begin pipe
  sealed interface Message {}

  record NextInvoice(ActorRef<String> replyTo) implements Message {}

  private record Numbered(ActorRef<String> replyTo, String text) implements Message {}

  static Behavior<Message> invoices(RaftCounter numbers) {
    return Behaviors.receive((context, message) -> {
      if (message instanceof NextInvoice next) {
        context.pipeToSelf(
            numbers.add(1),
            (outcome, error) ->
                new Numbered(
                    next.replyTo(),
                    error == null && outcome.isAnswered()
                        ? "invoice " + outcome.answer()
                        : "no number, please try again"));
      } else if (message instanceof Numbered numbered) {
        numbered.replyTo().tell(numbered.text());
      }
      return Behaviors.same();
    });
  }

  // docs: end

  static CompletionStage<List<Boolean>> book(
      ActorSystem<?> system, ReplicatedRef<Integer> handle, Source<Integer, NotUsed> orders) {
    // docs: begin commands
    CompletionStage<List<Boolean>> booked =
        orders
            .mapAsync(64, tickets -> handle.ask(new Stock.Take(tickets)))
            .runWith(Sink.seq(), system);
    // docs: end
    return booked;
  }

  // docs: begin watch
  /** Calls {@code publish} with all mail servers: first as they are, and then after changes. */
  static CompletionStage<Done> followMailServers(
      ActorSystem<?> system, RaftMap<String> services, Consumer<Map<String, String>> publish) {
    RestartSettings restarts =
        RestartSettings.create(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2)
            .withRestartOn(error -> error instanceof WatchException e && isTemporary(e));
    Map<String, String> copy = new TreeMap<>();
    return RestartSource.onFailuresWithBackoff(restarts, () -> services.watch("mail/"))
        .runForeach(
            update -> {
              update.applyTo(copy);
              if (update.isComplete()) {
                publish.accept(Map.copyOf(copy));
              }
            },
            system);
  }

  static boolean isTemporary(WatchException e) {
    return switch (e.reason()) {
      case UNAVAILABLE, CHANGES_FORGOTTEN, EPOCH_CHANGED -> true;
      default -> false;
    };
  }

  // docs: end

  static Source<MapUpdate<String>, NotUsed> resume(RaftMap<String> services, MapUpdate<?> last) {
    Source<MapUpdate<String>, NotUsed> rest =
        services.changes("mail/", last.epoch(), last.revision());
    return rest;
  }

  static Behavior<GroupEvent> leaderReporter(RaftGroup member, ActorRef<String> log) {
    return Behaviors.setup(context -> {
      member.subscribe(context.getSelf());
      return Behaviors.receiveMessage(event -> {
        if (event instanceof GroupEvent.LeaderChanged changed && changed.leader() != null) {
          log.tell("The leader is " + changed.leader());
        }
        return Behaviors.same();
      });
    });
  }

  static CompletionStage<Done> reportMembers(
      ActorSystem<?> system, RaftGroup member, ActorRef<String> log) {
    CompletionStage<Done> memberStopped =
        member
            .events()
            .collectType(GroupEvent.MembersChanged.class)
            .runForeach(changed -> log.tell("The members are " + changed.members()), system);
    return memberStopped;
  }
}
