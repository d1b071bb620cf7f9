package io.pekkoraft.journal.query;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.plugin.ScalaFutures;
import io.pekkoraft.journal.protocol.StampSelection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/** Reads the journal for the queries of one plug-in, which share a limit on their reads. */
final class JournalPages {
  private final JournalClient client;
  private final QuerySettings settings;
  private final Executor executor;
  private final ReadSlots slots;

  JournalPages(JournalClient client, QuerySettings settings, Executor executor) {
    this.client = client;
    this.settings = settings;
    this.executor = executor;
    this.slots = new ReadSlots(settings.concurrentReads(), executor);
  }

  <T> Source<T, NotUsed> items(PagedQuery<T> query, QueryMode mode) {
    return Source.fromGraph(new PageStage<>(client, slots, settings, query, mode))
        .mapConcat(page -> page);
  }

  /** Makes a single read. The application's callbacks do not run on the client's thread. */
  <T> CompletionStage<T> once(String name, Supplier<CompletionStage<T>> read) {
    return read.get()
        .handleAsync(
            (answer, failure) ->
                failure == null
                    ? CompletableFuture.completedFuture(answer)
                    : CompletableFuture.<T>failedFuture(
                        QueryFailures.of(name, ScalaFutures.cause(failure))),
            executor)
        .thenCompose(result -> result);
  }

  static String describe(StampSelection selection) {
    return selection.byTag()
        ? "with the tag '%s'".formatted(selection.name())
        : "of '%s' in the slices %d to %d"
            .formatted(selection.name(), selection.minSlice(), selection.maxSlice());
  }
}
