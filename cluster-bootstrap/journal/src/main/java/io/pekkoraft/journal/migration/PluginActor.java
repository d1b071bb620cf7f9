package io.pekkoraft.journal.migration;

import io.pekkoraft.cluster.OperatorException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Receive;

/** Talks to a journal or a snapshot store using the same messages as a persistent actor. */
record PluginActor(ExtendedActorSystem system, ActorRef plugin) {
  /**
   * Sends a request, and collects the replies up to and including the first one for which {@code
   * hasSuccessor} is false.
   *
   * @param last the expected class of the final reply
   */
  List<Object> ask(
      String action,
      Function<ActorRef, Object> request,
      Predicate<Object> hasSuccessor,
      Class<?> last) {
    CompletableFuture<List<Object>> result = new CompletableFuture<>();
    ActorRef receiver =
        system.systemActorOf(
            Props.create(Receiver.class, () -> new Receiver(plugin, hasSuccessor, result)),
            "migration-" + UUID.randomUUID());
    try {
      plugin.tell(request.apply(receiver), receiver);
      List<Object> replies = Blocking.await(action, result);
      Object end = replies.get(replies.size() - 1);
      if (!last.isInstance(end)) {
        throw OperatorException.failed("could not " + action + ": " + end);
      }
      return replies;
    } finally {
      system.stop(receiver);
    }
  }

  <T> T ask(String action, Function<ActorRef, Object> request, Class<T> reply) {
    return reply.cast(ask(action, request, any -> false, reply).get(0));
  }

  private static final class Receiver extends AbstractActor {
    private final List<Object> replies = new ArrayList<>();
    private final Predicate<Object> hasSuccessor;
    private final CompletableFuture<List<Object>> result;

    Receiver(
        ActorRef plugin, Predicate<Object> hasSuccessor, CompletableFuture<List<Object>> result) {
      this.hasSuccessor = hasSuccessor;
      this.result = result;
      getContext().watch(plugin); // fails the request if the plug-in cannot start
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(this::add).build();
    }

    private void add(Object reply) {
      replies.add(reply);
      if (!hasSuccessor.test(reply)) {
        result.complete(List.copyOf(replies));
      }
    }
  }
}
