package io.pekkoraft.journal.query;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.IdSize;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.PageQuery.Table;
import io.pekkoraft.journal.protocol.ScannedId;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedId;
import io.pekkoraft.journal.protocol.Stamps;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Lists the persistence ids in the journal's partitions, and the size of their data. Each page is
 * fetched by a linearizable read, which can time out.
 */
public final class JournalInventory {
  /**
   * The maximum number of ids in a page. It is small because each id costs a lookup in the store.
   */
  private static final int PAGE_IDS = 256;

  private static final Comparator<String> KEY_ORDER =
      Comparator.comparing(
          id -> new FieldOutput(64).putText(id).toBytes(), Arrays::compareUnsigned);

  private JournalInventory() {}

  /**
   * Fails while the partition runs version 1 of the state machine. A new partition, or one with old
   * data, leaves that version only when all its members have answered.
   */
  public static CompletionStage<Void> requireUpgraded(JournalClient partition) {
    return partition
        .condition()
        .thenAccept(page -> {
          if (page.items().isEmpty()) {
            throw new JournalRequestException(
                JournalRequestException.Reason.UNAVAILABLE,
                false,
                "This needs version 2 of the journal, which begins when all its members run. Start"
                    + " them, and try again.");
          }
        });
  }

  /**
   * Delivers each id that has data in one of the tables, except the ids under which projections
   * store their offsets.
   */
  public static Source<String, NotUsed> entityIds(
      JournalClients clients, List<Table> tables, String prefix, String after, long limit) {
    if (limit < 0) {
      throw new IllegalArgumentException("the limit must not be negative, but is " + limit);
    }
    return ids(clients, tables, prefix, after, limit)
        .filterNot(id -> Stamps.entityTypeOf(id).equals(JournalLimits.PROJECTION_TYPE))
        .take(limit);
  }

  /**
   * Delivers each id that has data in one of the tables, in an order that depends only on the ids.
   *
   * @param expected roughly how many ids the caller will take
   */
  public static Source<String, NotUsed> ids(
      JournalClients clients, List<Table> tables, String prefix, String after, long expected) {
    int max = (int) Math.max(16, Math.min(PAGE_IDS, expected));
    Source<String, NotUsed> all = Source.empty();
    for (JournalClient partition : clients.all()) {
      for (Table table : tables) {
        Source<ScannedId, NotUsed> found =
            items(
                partition,
                new PageQuery.IdsIn(table, prefix, after, max),
                ScannedId::read,
                page -> new PageQuery.IdsIn(table, prefix, lastOf(page).persistenceId(), max));
        all =
            all.mergeSorted(
                found.filterNot(ScannedId::isDeleted).map(ScannedId::persistenceId), KEY_ORDER);
      }
    }
    return all.statefulMapConcat(
            () -> {
              AtomicReference<String> previous = new AtomicReference<>("");
              return id -> id.equals(previous.getAndSet(id)) ? List.<String>of() : List.of(id);
            })
        .mapError(
            RuntimeException.class,
            failure -> QueryFailures.of("the persistence ids", Completions.cause(failure)));
  }

  /**
   * Reads the size of each id's data in one table of a partition. An id with many items can appear
   * several times.
   */
  public static Source<IdSize, NotUsed> sizes(JournalClient partition, Table table) {
    return items(
        partition,
        new PageQuery.SizesIn(table, "", 0),
        IdSize::read,
        page ->
            new PageQuery.SizesIn(table, lastOf(page).persistenceId(), lastOf(page).lastNumber()));
  }

  /**
   * Returns the {@linkplain Stamps stamp} of the last event that matches the selection, or 0 if
   * there is none. Matching events that are stored later will get higher stamps.
   */
  public static CompletionStage<Long> lastStamp(JournalClients clients, StampSelection selection) {
    List<JournalClient> partitions = clients.ofSlices(selection.minSlice(), selection.maxSlice());
    CompletionStage<Long> highest = completedFuture(0L);
    for (JournalClient partition : partitions) {
      highest =
          highest.thenCombine(
              requireUpgraded(partition)
                  .thenCompose(upgraded -> lastStamp(partition, selection, Long.MAX_VALUE)),
              Math::max);
    }
    return highest.thenCompose(stamp ->
        stamp == 0 || partitions.size() == 1
            ? completedFuture(stamp)
            : CompletableFuture.allOf(
                    partitions.stream()
                        .map(it -> it.advanceClockPast(stamp))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(passed -> stamp));
  }

  private static CompletionStage<Long> lastStamp(
      JournalClient partition, StampSelection selection, long upTo) {
    return partition
        .read(new PageQuery.LastEvent(selection, upTo), StampedId::read)
        .thenCompose(page ->
            page.atEnd()
                ? completedFuture(page.items().isEmpty() ? 0 : lastOf(page).stamp())
                : lastStamp(partition, selection, page.next()));
  }

  private static <T> Source<T, NotUsed> items(
      JournalClient partition,
      PageQuery first,
      Function<FieldInput, T> item,
      Function<JournalPage<T>, PageQuery> next) {
    Source<List<T>, NotUsed> pages =
        Source.<Optional<PageQuery>, List<T>>unfoldAsync(
            Optional.of(first),
            query ->
                query.isEmpty()
                    ? completedFuture(Optional.empty())
                    : partition
                        .read(query.get(), item)
                        .thenApply(page ->
                            Optional.of(
                                Pair.create(
                                    page.atEnd() ? Optional.empty() : Optional.of(next.apply(page)),
                                    page.items()))));
    return Source.single(partition)
        .mapAsync(1, it -> requireUpgraded(it).thenApply(upgraded -> pages))
        .flatMapConcat(source -> source)
        .mapConcat(page -> page);
  }

  private static <T> T lastOf(JournalPage<T> page) {
    return page.items().get(page.items().size() - 1);
  }
}
