package io.pekkoraft.journal.query;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.protocol.OffsetGap;
import io.pekkoraft.journal.protocol.StampSelection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Reads the journal for the queries of one plug-in. These queries share a limit on the number of
 * concurrent reads in each partition.
 */
final class JournalPages {
  private final JournalClients clients;
  private final QuerySettings settings;
  private final Executor executor;

  /**
   * Each partition has its own limit on concurrent reads, so that an unavailable partition cannot
   * block all queries.
   */
  private final Map<JournalClient, ReadSlots> slots = new ConcurrentHashMap<>();

  JournalPages(JournalClients clients, QuerySettings settings, Executor executor) {
    this.clients = clients;
    this.settings = settings;
    this.executor = executor;
  }

  private ReadSlots slotsOf(JournalClient partition) {
    return slots.computeIfAbsent(
        partition, first -> new ReadSlots(settings.concurrentReads(), executor));
  }

  /** Wraps the query so that it checks its start offset; see {@link OffsetCheck}. */
  <T> PagedQuery<T> checked(
      PagedQuery<T> query, QueryStart start, StampSelection selection, OffsetGap.Cause ofImport) {
    List<JournalClient> partitions = clients.ofSlices(selection.minSlice(), selection.maxSlice());
    return new OffsetCheck<>(clients, partitions, query, start, ofImport).checkedQuery();
  }

  /**
   * Runs a query on the partitions that store a range of slices, and emits its items in the order
   * of their stamps, which are their positions in the journal.
   */
  <T> Source<T, NotUsed> byStamps(
      PagedQuery<T> query, int minSlice, int maxSlice, ToLongFunction<T> stampOf, QueryMode mode) {
    if (clients.all().size() == 1) {
      return items(clients.all().get(0), query, mode);
    }
    var input = new MergeStage.Input<>(query, clients.ofSlices(minSlice, maxSlice), stampOf);
    return Source.fromGraph(new MergeStage<>(clients, this::slotsOf, settings, input, mode))
        .mapConcat(page -> page);
  }

  <T> Source<T, NotUsed> items(JournalClient client, PagedQuery<T> query, QueryMode mode) {
    return Source.fromGraph(new PageStage<>(client, slotsOf(client), settings, query, mode))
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
                        QueryFailures.of(name, Completions.cause(failure))),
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
