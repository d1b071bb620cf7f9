package io.pekkoraft.journal.query;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.log.Printable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Emits the items of several partitions in the order of their stamps. A stamp is an item's position
 * in the journal. It comes from the clock of the item's partition, and determines the item's
 * offset. An item is emitted only when every partition has been read past its stamp, so no item
 * with a lower offset can arrive later.
 *
 * <p>If a partition's clock is behind a buffered item or the query's offset, the stage sends a
 * command that advances the clock. It sends no command merely because the partitions' clocks
 * differ, so queries of an idle journal write nothing. The stage reads only when there is
 * downstream demand.
 */
final class MergeStage<T> extends GraphStage<SourceShape<List<T>>> {
  private static final Logger LOG = LoggerFactory.getLogger(MergeStage.class);

  /**
   * A query that reads items in the order of their stamps, and the partitions that may store those
   * items.
   */
  record Input<T>(PagedQuery<T> query, List<JournalClient> partitions, ToLongFunction<T> stampOf) {}

  private final Outlet<List<T>> out = Outlet.create("MergeStage.out");
  private final SourceShape<List<T>> shape = SourceShape.of(out);
  private final JournalClients journal;
  private final Function<JournalClient, ReadSlots> slots;
  private final QuerySettings settings;
  private final Input<T> input;
  private final PagedQuery<T> query;
  private final QueryMode mode;

  MergeStage(
      JournalClients journal,
      Function<JournalClient, ReadSlots> slots,
      QuerySettings settings,
      Input<T> input,
      QueryMode mode) {
    this.journal = journal;
    this.slots = slots;
    this.settings = settings;
    this.input = input;
    this.query = input.query();
    this.mode = mode;
  }

  @Override
  public SourceShape<List<T>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Merge();
  }

  /** The state of one materialization. */
  private final class Merge extends TimerGraphStageLogic {
    private final AsyncCallback<Runnable> inStage = createAsyncCallback(Runnable::run);
    private final List<Reader> readers = input.partitions().stream().map(Reader::new).toList();

    /** The highest stamp that any partition is known to have reached. */
    private long latest;

    private long end = query.end();
    private boolean hasBegun;
    private boolean hasWarned;

    Merge() {
      super(shape);
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              proceed();
            }
          });
    }

    @Override
    public void onTimer(Object key) {
      proceed();
    }

    @Override
    public void postStop() {
      readers.forEach(Reader::cancel);
    }

    private void proceed() {
      if (!isAvailable(out) || !(hasBegun || begin())) {
        return;
      }
      emitPassedItems();
      long newest = readers.stream().mapToLong(it -> it.cursor.newest()).max().orElseThrow();
      if (mode == QueryMode.CURRENT && newest == 0 && readers.stream().allMatch(Reader::isDone)) {
        completeStage();
      } else if (isAvailable(out)) {
        readers.forEach(reader -> reader.reach(Math.max(newest, query.reached())));
      }
    }

    /**
     * Returns true once all partitions have answered and the query's start offset is known to be
     * valid.
     */
    private boolean begin() {
      List<Reader> silent = readers.stream().filter(it -> !it.cursor.hasAnswer).toList();
      if (!silent.isEmpty()) {
        silent.stream().filter(Reader::isIdle).forEach(Reader::read);
      } else if (latest >= query.reached()) {
        hasBegun = true;
        end = mode == QueryMode.CURRENT ? latest : end;
      } else if (readers.get(0).isIdle()) {
        // Ask all partitions, including those that the query does not read. After a restore, the
        // partition that stores a projection's offset may be the only one whose clock has passed
        // that offset.
        readers.get(0).request(journal.lastStamp().toCompletableFuture(), this::onEndOfJournal);
      }
      return hasBegun;
    }

    private void onEndOfJournal(long lastStamp) {
      if (lastStamp < query.reached()) {
        throw QueryFailures.unknownOffset(query, lastStamp);
      }
      latest = lastStamp;
    }

    private void emitPassedItems() {
      long passed = readers.stream().mapToLong(it -> it.cursor.position).min().orElseThrow();
      List<T> items = new ArrayList<>();
      readers.forEach(reader -> reader.cursor.moveUpTo(passed, items));
      if (!items.isEmpty()) {
        items.sort(Comparator.comparingLong(input.stampOf()));
        hasWarned = false;
        push(out, items);
      }
    }

    /** Sends the requests to one partition. */
    private final class Reader {
      private final JournalClient client;
      private final PartitionCursor<T> cursor =
          new PartitionCursor<>(query.start(), input.stampOf());
      private final Object retryTimer = new Object();
      private final Object pauseTimer = new Object();
      private @Nullable CompletableFuture<?> request;
      private @Nullable CompletableFuture<?> news;

      /**
       * Whether the partition may have stored items or advanced its clock since its latest answer.
       */
      private boolean hasNews;

      Reader(JournalClient client) {
        this.client = client;
      }

      boolean isIdle() {
        return request == null && !isTimerActive(retryTimer);
      }

      boolean isDone() {
        return cursor.position >= cursor.firstLast && cursor.last >= query.reached();
      }

      /**
       * Sends the next request that is needed to read the partition up to the given stamp. If the
       * partition has already been read that far, the method continues with the partition's newer
       * items.
       */
      void reach(long needed) {
        if (!isIdle() || cursor.isFull()) {
          return;
        }
        boolean isBehind = cursor.last < needed;
        long stored = mode == QueryMode.LIVE ? cursor.last : cursor.firstLast;
        if (isBehind && !hasNews) {
          request(client.advanceClockPast(latest), passed -> hasNews = true);
        } else if (isBehind || cursor.position < Math.max(needed, stored)) {
          read();
        } else if (mode == QueryMode.LIVE) {
          follow();
        }
      }

      private void follow() {
        if (hasNews && !isTimerActive(pauseTimer)) {
          read();
        } else if (!hasNews && news == null) {
          news = client.awaitWrite(query.topic(), cursor.index, cursor.epoch);
          whenDone(news, grown -> hasNews = true);
        }
      }

      void read() {
        cancel();
        hasNews = false;
        long from = cursor.position;
        long to = end;
        boolean isFirst = !cursor.hasAnswer;
        request(
            slots
                .apply(client)
                .run(() -> {
                  ReadConsistency consistency =
                      isFirst ? ReadConsistency.linearizable() : client.seenSoFar();
                  return query.reader().read(client, from, to, settings.pageSize(), consistency);
                }),
            this::onPage);
      }

      private void onPage(JournalPage<T> page) {
        if (cursor.hasAnswer && page.epoch() != cursor.epoch) {
          throw QueryFailures.epochChanged(query.name());
        }
        cursor.add(page);
        latest = Math.max(latest, page.last());
        if (page.items().isEmpty() && !settings.pauseAfterEmptyRead().isZero()) {
          scheduleOnce(pauseTimer, settings.pauseAfterEmptyRead());
        }
      }

      <R> void request(CompletableFuture<R> sent, Consumer<R> onResult) {
        request = sent;
        whenDone(sent, onResult);
      }

      private <R> void whenDone(CompletableFuture<R> future, Consumer<R> onResult) {
        var unused =
            future.whenComplete((result, failure) -> {
              if (!future.isCancelled()) {
                inStage.invoke(() -> settle(future, () -> onResult.accept(result), failure));
              }
            });
      }

      @SuppressWarnings("ReferenceEquality") // identity is meant
      private void settle(
          CompletableFuture<?> future, Runnable onResult, @Nullable Throwable failure) {
        if (future == request) {
          request = null;
        } else if (future == news) {
          news = null;
        } else {
          return; // this wait was superseded by a read
        }
        if (failure == null) {
          onResult.run();
          proceed();
        } else {
          onFailure(Completions.cause(failure));
        }
      }

      private void onFailure(Throwable cause) {
        if (!QueryFailures.isTemporary(cause, cursor.hasAnswer)) {
          failStage(QueryFailures.of(query.name(), cause));
          return;
        }
        if (!hasWarned) {
          hasWarned = true;
          LOG.warn(
              "The query of {} waits for partition {} of the journal: {}",
              Printable.of(query.name()),
              journal.all().indexOf(client),
              cause.getMessage());
        }
        scheduleOnce(retryTimer, PageStage.RETRY_DELAY);
      }

      void cancel() {
        if (request != null) {
          request.cancel(false);
        }
        if (news != null) {
          news.cancel(false);
          news = null;
        }
      }
    }
  }
}
