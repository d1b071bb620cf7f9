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

/** The context of one admin request. */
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

  /** Returns the executor for file access and for the application's serializers. */
  Executor mayBlock() {
    return Completions.of(system()).executor();
  }

  /**
   * Wraps the read-only first step of a request. If the step fails, the exception tells the caller
   * that nothing was changed.
   */
  static <T> CompletionStage<T> beforeChange(CompletionStage<T> step) {
    return step.exceptionallyCompose(failure ->
        failedFuture(new JournalAdminException(OperatorEndpoint.describe(failure), false)));
  }

  /** Runs a step for each item with the given parallelism. No step starts after the deadline. */
  <T, R> CompletionStage<List<R>> each(
      Collection<T> items, int parallelism, Function<T, CompletionStage<R>> step) {
    return run(
        Source.from(List.copyOf(items))
            .mapAsync(
                parallelism,
                item -> {
                  limit.check();
                  return step.apply(item);
                }));
  }

  /**
   * Runs a stream and collects its elements. The result completes on the system's dispatcher, so
   * that callbacks do not run on the JVM's common pool.
   */
  <T> CompletionStage<List<T>> run(Source<T, ?> source) {
    return source
        .map(item -> {
          limit.check();
          return item;
        })
        .runWith(Sink.<T>seq(), system())
        .thenApplyAsync(all -> all, system().executionContext());
  }
}
