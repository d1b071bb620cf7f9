package io.pekkoraft.journal.query;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.log.Printable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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
 * Emits the pages of a query of one group. It reads one page at a time, and only when there is
 * downstream demand, so pages do not pile up for a slow consumer. The group keeps no state for the
 * query, so a read can be retried at any member. If the journal is unavailable, the stage waits
 * indefinitely, because a delay never makes it miss events. It fails if the epoch changes, because
 * the journal may then have lost events that were already delivered.
 */
final class PageStage<T> extends GraphStage<SourceShape<List<T>>> {
  private static final Logger LOG = LoggerFactory.getLogger(PageStage.class);
  static final Duration RETRY_DELAY = Duration.ofMillis(200);
  private static final String TIMER = "pause";

  private final Outlet<List<T>> out = Outlet.create("PageStage.out");
  private final SourceShape<List<T>> shape = SourceShape.of(out);
  private final JournalClient client;
  private final ReadSlots slots;
  private final QuerySettings settings;
  private final PagedQuery<T> query;
  private final QueryMode mode;

  PageStage(
      JournalClient client,
      ReadSlots slots,
      QuerySettings settings,
      PagedQuery<T> query,
      QueryMode mode) {
    this.client = client;
    this.slots = slots;
    this.settings = settings;
    this.query = query;
    this.mode = mode;
  }

  @Override
  public SourceShape<List<T>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Cursor();
  }

  /** The state of one materialization. */
  private final class Cursor extends TimerGraphStageLogic {
    private final AsyncCallback<Runnable> inStage = createAsyncCallback(Runnable::run);
    private long position = query.start();
    private long end = query.end();
    private boolean hasAnswer;
    private long epoch;
    private boolean hasWarned;

    /** The request in progress: either a read, or a wait for a new item. */
    private @Nullable CompletableFuture<?> pending;

    Cursor() {
      super(shape);
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              readIfDue();
            }
          });
    }

    @Override
    public void onTimer(Object key) {
      readIfDue();
    }

    @Override
    public void postStop() {
      if (pending != null) {
        pending.cancel(false);
      }
    }

    private void readIfDue() {
      if (pending != null || isTimerActive(TIMER) || !isAvailable(out)) {
        return;
      }
      long from = position;
      long to = end;
      boolean isFirst = !hasAnswer;
      // The first read is linearizable, to find the journal's end and to validate the offset.
      await(
          slots.run(() -> {
            ReadConsistency consistency =
                isFirst ? ReadConsistency.linearizable() : client.seenSoFar();
            return query.reader().read(client, from, to, settings.pageSize(), consistency);
          }),
          this::onPage);
    }

    private <R> void await(CompletableFuture<R> future, Consumer<R> onResult) {
      pending = future;
      var unused =
          future.whenComplete((result, failure) -> {
            if (future.isCancelled()) {
              return;
            }
            inStage.invoke(() -> {
              pending = null;
              if (failure == null) {
                onResult.accept(result);
              } else {
                onFailure(failure);
              }
            });
          });
    }

    private void onPage(JournalPage<T> page) {
      if (!hasAnswer) {
        begin(page);
      } else if (page.epoch() != epoch) {
        throw QueryFailures.epochChanged(query.name());
      }
      hasWarned = false;
      position = page.next();
      if (!page.items().isEmpty()) {
        push(out, page.items());
      }
      if (!page.atEnd()) {
        readIfDue();
      } else if (page.last() >= end) {
        completeStage();
      } else {
        awaitWrite(page);
      }
    }

    private void begin(JournalPage<T> first) {
      if (first.last() < query.reached()) {
        throw QueryFailures.unknownOffset(query, first.last());
      }
      hasAnswer = true;
      epoch = first.epoch();
      if (mode == QueryMode.CURRENT) {
        end = Math.min(end, first.last());
      }
    }

    private void awaitWrite(JournalPage<T> page) {
      if (page.items().isEmpty() && !settings.pauseAfterEmptyRead().isZero()) {
        scheduleOnce(TIMER, settings.pauseAfterEmptyRead());
      }
      await(client.awaitWrite(query.topic(), page.index(), page.epoch()), news -> readIfDue());
    }

    private void onFailure(Throwable failure) {
      Throwable cause = Completions.cause(failure);
      if (!QueryFailures.isTemporary(cause, hasAnswer)) {
        failStage(QueryFailures.of(query.name(), cause));
        return;
      }
      if (!hasWarned) {
        hasWarned = true;
        LOG.warn(
            "The query of {} waits for the journal: {}",
            Printable.of(query.name()),
            cause.getMessage());
      }
      scheduleOnce(TIMER, RETRY_DELAY);
    }
  }
}
