package io.pekkoraft.journal.operator;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.journal.admin.JournalAdminException;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.plugin.Payloads;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** What the work on one request uses. */
record RequestScope(JournalGroup journal, OperatorEndpoint endpoint, TimeLimit limit) {
  ActorSystem<?> system() {
    return limit.system();
  }

  JournalClient client(String persistenceId) {
    return journal.clients().of(persistenceId);
  }

  Payloads payloads() {
    return new Payloads((ExtendedActorSystem) system().classicSystem());
  }

  /** For files and for the application's serializers. */
  Executor mayBlock() {
    return Completions.of(system()).executor();
  }

  /** Marks the failures of a step that comes before any change. */
  static <T> CompletionStage<T> beforeChange(CompletionStage<T> step) {
    return step.exceptionallyCompose(
        failure ->
            failedFuture(new JournalAdminException(OperatorEndpoint.describe(failure), false)));
  }

  /** Takes a step for each item, so many at a time, and begins none after the limit. */
  <T, R> CompletionStage<List<R>> each(
      Collection<T> items, int atOnce, Function<T, CompletionStage<R>> step) {
    return run(
        Source.from(List.copyOf(items))
            .mapAsync(
                atOnce,
                item -> {
                  limit.check();
                  return step.apply(item);
                }));
  }

  /** Callbacks of the stream's own stage would run on the JVM's common pool. */
  <T> CompletionStage<List<T>> run(Source<T, ?> source) {
    return source
        .map(
            item -> {
              limit.check();
              return item;
            })
        .runWith(Sink.<T>seq(), system())
        .thenApplyAsync(all -> all, system().executionContext());
  }
}
