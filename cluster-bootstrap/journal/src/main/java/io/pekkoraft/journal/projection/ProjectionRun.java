package io.pekkoraft.journal.projection;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.journal.group.ProjectionProgress;
import io.pekkoraft.journal.projection.ProjectionPlan.Saving;
import io.pekkoraft.journal.protocol.PausedOffset;
import io.pekkoraft.log.Printable;
import io.pekkoraft.time.TimeAndChance;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a projection, from its start until it stops or fails. Callbacks get an explicit
 * executor, because a stage that wraps a Scala future would otherwise run them on the JVM's common
 * pool.
 */
final class ProjectionRun<O, E> {
  private static final Logger LOG = LoggerFactory.getLogger(ProjectionRun.class);

  private final ActorSystem<?> system;
  private final String id;
  private final Executor executor;
  private final SourceProvider<O, E> provider;
  private final Handler<E> handler;
  private final Saving saving;
  private final ProjectionProgress progress;
  private final OffsetRecord<O> record;
  private final SharedKillSwitch stopSwitch = KillSwitches.shared("stop");
  private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
  private volatile CompletionStage<?> processing = completedFuture(Done.getInstance());
  private volatile boolean hasSaved;
  private final TimeAndChance time;

  /** The send time of the latest read that has found the stored offset to be this run's. */
  private volatile long checkedNanos;

  ProjectionRun(
      ActorSystem<?> system,
      ProjectionPlan<O, E> plan,
      Handler<E> handler,
      Saving saving,
      ProjectionProgress progress) {
    this.system = system;
    this.id = plan.id().id();
    this.executor = system.executionContext();
    this.provider = plan.source();
    this.handler = handler;
    this.saving = saving;
    this.progress = progress;
    this.record = new OffsetRecord<>(system, plan);
    this.time = TimeAndChance.of(system);
    this.checkedNanos = time.monotonicNanos(); // the load is still to come
  }

  /**
   * Starts the run. The stage completes when the run has ended and the handler is no longer in use.
   * Its value is the first failure, if there was one.
   */
  CompletionStage<Optional<Throwable>> start() {
    return recordingFailure(record.load().thenComposeAsync(this::runHandler, executor))
        .thenApply(ended -> Optional.ofNullable(firstFailure.get()));
  }

  void stop() {
    stopSwitch.shutdown();
  }

  boolean hasSaved() {
    return hasSaved;
  }

  /** Returns whether the run ended at once because the projection is paused. */
  boolean isPaused() {
    return record.isPaused();
  }

  private CompletionStage<Done> runHandler(Optional<O> offset) {
    if (isPaused()) {
      return completedFuture(Done.getInstance());
    }
    progress.loaded(record.revision());
    return recordingFailure(
            call(handler::start).thenComposeAsync(started -> runStream(offset), executor))
        .thenCompose(ended -> recordingFailure(processing))
        .thenComposeAsync(idle -> call(handler::stop), executor);
  }

  private CompletionStage<Done> runStream(Optional<O> offset) {
    Source<E, NotUsed> envelopes =
        sourceAfter(offset)
            .recoverWithRetries(
                1,
                new PFBuilder<Throwable, Source<E, NotUsed>>()
                    .match(
                        JournalQueryException.class,
                        lost ->
                            lost.lastKeptOffset().isPresent()
                                && offset.filter(Offset.class::isInstance).isPresent(),
                        this::sourceAfterLoss)
                    .build())
            .via(stopSwitch.flow());
    return untilFailure(untilFailure(envelopes).mapAsync(1, this::process))
        .groupedWithin(saving.afterEnvelopes(), saving.afterDuration())
        .mapAsync(1, this::saveLast)
        .runWith(Sink.ignore(), system);
  }

  private Source<E, NotUsed> sourceAfter(Optional<O> offset) {
    return Source.completionStageSource(call(() -> provider.source(() -> completedFuture(offset))))
        .mapMaterializedValue(started -> NotUsed.getInstance());
  }

  /**
   * Used when the stored offset refers to an event that was lost in a restore or a recovery.
   * Returns a source that starts after the last offset that the journal has kept.
   */
  @SuppressWarnings("unchecked") // the caller has checked that the stored offset is an Offset
  private Source<E, NotUsed> sourceAfterLoss(JournalQueryException lost) {
    Offset kept = lost.lastKeptOffset().orElseThrow();
    LOG.warn(
        "The projection {} has handled events that a restore or a recovery has lost. It continues"
            + " from {}, and may get events of other partitions again. Check its read model.",
        Printable.of(id),
        Printable.of(kept));
    return sourceAfter(Optional.of((O) kept));
  }

  /**
   * Makes the source complete normally when it fails, so that the offset of the work already done
   * is still stored.
   */
  private <T> Source<T, NotUsed> untilFailure(Source<T, NotUsed> source) {
    return source.recoverWithRetries(
        1,
        new PFBuilder<Throwable, Source<T, NotUsed>>()
            .matchAny(failure -> {
              recordFailure(failure);
              return Source.empty();
            })
            .build());
  }

  /**
   * Passes the envelope to the handler, if a recent read shows that the projection is not paused.
   * So an instance that no pause can reach, because it is frozen or cut off, stops by itself.
   */
  private CompletionStage<O> process(E envelope) {
    long nowNanos = time.monotonicNanos();
    CompletionStage<Done> processed =
        nowNanos - checkedNanos < PausedOffset.NOTICED_WITHIN.toNanos()
            ? call(() -> handler.process(envelope))
            : record
                .requireUnchanged()
                .thenComposeAsync(
                    unchanged -> {
                      checkedNanos = nowNanos;
                      return call(() -> handler.process(envelope));
                    },
                    executor);
    processing = processed;
    return processed.thenApplyAsync(done -> provider.extractOffset(envelope), executor);
  }

  private CompletionStage<Done> saveLast(List<O> offsets) {
    return record
        .save(offsets.get(offsets.size() - 1))
        .thenApply(done -> {
          hasSaved = true;
          progress.saved(record.revision());
          return done;
        });
  }

  /** Returns a stage that records any failure of the given stage and then completes normally. */
  private CompletionStage<Done> recordingFailure(CompletionStage<?> stage) {
    return stage.handleAsync(
        (result, failure) -> {
          if (failure != null) {
            recordFailure(failure);
          }
          return Done.getInstance();
        },
        executor);
  }

  private void recordFailure(Throwable failure) {
    firstFailure.compareAndSet(null, Completions.cause(failure));
  }

  private static <T> CompletionStage<T> call(Callable<CompletionStage<T>> userCode) {
    try {
      CompletionStage<T> stage = userCode.call();
      return stage != null
          ? stage
          : CompletableFuture.failedFuture(
              new NullPointerException("the handler or source returned null instead of a stage"));
    } catch (Throwable thrown) {
      UserCode.rethrowIfFatal(thrown);
      return CompletableFuture.failedFuture(thrown);
    }
  }
}
