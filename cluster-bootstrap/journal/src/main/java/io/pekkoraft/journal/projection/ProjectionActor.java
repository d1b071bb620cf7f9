package io.pekkoraft.journal.projection;

import com.typesafe.config.Config;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.journal.group.EnvelopePosition;
import io.pekkoraft.journal.group.ProjectionProgress;
import io.pekkoraft.journal.group.ProjectionWatch;
import io.pekkoraft.journal.group.RunningProjection;
import io.pekkoraft.journal.projection.ProjectionPlan.Backoff;
import io.pekkoraft.journal.projection.ProjectionPlan.Saving;
import io.pekkoraft.journal.protocol.ItemPosition;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.log.Printable;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.javadsl.ActorHandler;
import org.apache.pekko.projection.javadsl.Handler;
import org.jspecify.annotations.Nullable;

/** Runs a projection, and restarts it after each failure or change of its offset. */
public final class ProjectionActor<O, E> extends AbstractBehavior<Object> {
  /** How often a paused projection checks whether it has missed a resume request. */
  private static final Duration PAUSE_CHECK = Duration.ofSeconds(5);

  private record Restart() {}

  private record Change(
      Supplier<CompletionStage<Done>> work,
      boolean moves,
      Duration patience,
      CompletableFuture<Done> result) {}

  private record Overdue(Change change) {}

  private record Changed() {}

  private record PauseChecked(boolean isPaused) {}

  private record Ended(ProjectionRun<?, ?> run, Optional<Throwable> failure, String place) {}

  private final TimerScheduler<Object> timers;
  private final ProjectionPlan<O, E> plan;
  private final Saving saving;
  private final Backoff backoff;
  private final ProjectionProgress progress;
  private @Nullable ProjectionRun<O, E> running;
  private final RunningProjection control;

  /** Pending changes of the stored offset. The first is in progress if {@link #isChanging}. */
  private final Queue<Change> changes = new ArrayDeque<>();

  private boolean isChanging;

  /** Whether the current run was stopped so that the stored offset can be changed. */
  private boolean isInterrupted;

  private int failures;
  private boolean isStopping;
  private boolean isPaused;
  private boolean hasMoved;

  private ProjectionActor(
      ActorContext<Object> context, TimerScheduler<Object> timers, ProjectionPlan<O, E> plan) {
    super(context);
    Config config = context.getSystem().settings().config();
    this.timers = timers;
    this.plan = plan;
    this.progress = ProjectionWatch.of(context.getSystem()).progressOf(plan.name());
    this.saving = plan.saving().orElseGet(() -> Saving.of(config));
    this.backoff = plan.backoff().orElseGet(() -> Backoff.of(config));
    ActorRef<Object> self = context.getSelf();
    this.control =
        (work, moves, patience) -> {
          Change change = new Change(work, moves, patience, new CompletableFuture<>());
          self.tell(change);
          return change.result();
        };
    ProjectionWatch.of(context.getSystem()).add(plan.name(), control);
  }

  public static <O, E> Behavior<ProjectionBehavior.Command> create(ProjectionPlan<O, E> plan) {
    return Behaviors.<Object>setup(context ->
            Behaviors.withTimers(timers -> new ProjectionActor<>(context, timers, plan).start()))
        .narrow();
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Restart.class, restart -> onRestart())
        .onMessage(PauseChecked.class, this::onPauseChecked)
        .onMessage(Change.class, this::onChange)
        .onMessage(Overdue.class, overdue -> makeChange())
        .onMessage(Changed.class, changed -> onChanged())
        .onMessage(Ended.class, ended -> ended.run().equals(running), this::onEnded)
        .onMessageEquals(ProjectionBehavior.stopMessage(), this::onStop)
        .onSignal(PostStop.class, signal -> onEnd())
        .onSignal(PreRestart.class, signal -> onEnd())
        .build();
  }

  private Behavior<Object> onChange(Change change) {
    changes.add(change);
    timers.cancel(new Restart());
    if (running == null) {
      return makeChange();
    }
    isInterrupted = true;
    timers.startSingleTimer(new Overdue(change), change.patience());
    return stopRun();
  }

  private Behavior<Object> makeChange() {
    Change change = changes.peek();
    if (change != null && !isChanging) {
      timers.cancel(new Overdue(change));
      isChanging = true;
      CompletionStage<Done> made = UserCode.call(change.work(), CompletableFuture::failedFuture);
      getContext()
          .pipeToSelf(
              made.handle((done, failure) ->
                  failure == null
                      ? change.result().complete(done)
                      : change.result().completeExceptionally(failure)),
              (told, never) -> new Changed());
    }
    return this;
  }

  private Behavior<Object> onChanged() {
    Change made = changes.remove();
    hasMoved |= made.moves() && !made.result().isCompletedExceptionally();
    isChanging = false;
    failures = 0;
    return goOn();
  }

  private Behavior<Object> goOn() {
    if (!changes.isEmpty() || running != null) {
      return makeChange();
    }
    return isStopping ? Behaviors.stopped() : start();
  }

  /** Checks whether the projection is still paused, without creating a handler. */
  private void checkPause() {
    OffsetRecord<O> record = new OffsetRecord<>(getContext().getSystem(), plan);
    getContext()
        .pipeToSelf(
            record.load(),
            (offset, failure) -> new PauseChecked(failure != null || record.isPaused()));
  }

  private Behavior<Object> onPauseChecked(PauseChecked checked) {
    if (!isPaused) {
      return this;
    }
    if (!checked.isPaused()) {
      return goOn();
    }
    timers.startSingleTimer(new Restart(), PAUSE_CHECK);
    return this;
  }

  private Behavior<Object> onRestart() {
    if (!isPaused) {
      return goOn();
    }
    checkPause();
    return this;
  }

  private Behavior<Object> start() {
    isPaused = false;
    isInterrupted = false;
    if (hasMoved) {
      hasMoved = false;
      progress.forget(); // a hanging handler must be reported as stuck until the new run starts
    }
    try {
      Handler<E> handler = Objects.requireNonNull(plan.handlers().get(), "the handler is null");
      if (handler instanceof ActorHandler<E, ?> actorHandler) {
        handler = withActor(actorHandler);
      }
      var watched =
          new WatchedHandler<>(
              handler, plan.source(), progress, getContext().getExecutionContext());
      var run = new ProjectionRun<>(getContext().getSystem(), plan, watched, saving, progress);
      CompletionStage<Optional<Throwable>> ended = run.start();
      progress.runsUntil(ended);
      getContext().pipeToSelf(ended, (failure, never) -> new Ended(run, failure, watched.place()));
      running = run;
    } catch (Throwable thrown) {
      UserCode.rethrowIfFatal(thrown);
      stopChildren();
      restartLater(thrown, "");
    }
    return this;
  }

  private <T> Handler<E> withActor(ActorHandler<E, T> handler) {
    ActorRef<T> actor =
        getContext()
            .spawnAnonymous(
                Behaviors.supervise(handler.behavior()).onFailure(SupervisorStrategy.restart()));
    return new Handler<>() {
      @Override
      public CompletionStage<Done> start() {
        return handler.start();
      }

      @Override
      public CompletionStage<Done> process(E envelope) throws Exception {
        return handler.process(actor, envelope);
      }

      @Override
      public CompletionStage<Done> stop() {
        return handler.stop();
      }
    };
  }

  private Behavior<Object> onEnded(Ended ended) {
    running = null;
    stopChildren();
    if (isStopping) {
      ended.failure().ifPresent(failure -> logFailure("failed while it stopped", failure));
      return goOn(); // stores any pending offset changes before the actor stops
    }
    if (isInterrupted) {
      return goOn(); // ignore any failure, since a permanent one will recur after the restart
    }
    if (ended.run().isPaused()) {
      isPaused = true;
      progress.halted();
      timers.startSingleTimer(new Restart(), PAUSE_CHECK);
      return this;
    }
    if (ended.run().hasSaved()) {
      failures = 0;
    }
    ended.failure().ifPresent(failure -> restartLater(failure, ended.place()));
    return this;
  }

  private void stopChildren() {
    getContext().getChildren().forEach(getContext()::stop);
  }

  private void restartLater(Throwable failure, String place) {
    if (place.isEmpty()
        && StockSources.includes(plan.source())
        && failure instanceof JournalQueryException ofSource) {
      ofSource.unreadable().ifPresent(item -> progress.reached(() -> placeOf(item)));
    }
    progress.failed(failure);
    double random = TimeAndChance.of(getContext().getSystem()).random().nextDouble();
    Duration delay = backoff.delay(failures++, random);
    logFailure(
        "has failed%s, and starts again from its stored offset in %s ms"
            .formatted(Printable.of(place), delay.toMillis()),
        failure);
    timers.startSingleTimer(new Restart(), delay);
  }

  /**
   * A failure during the node's shutdown causes no warning, because Pekko stops the shard regions
   * that a handler uses before it stops the projection. The successor repeats the envelope, and
   * warns if it fails there too.
   */
  private void logFailure(String what, Throwable failure) {
    String id = Printable.of(plan.id().id());
    if (CoordinatedShutdown.get(getContext().getSystem()).getShutdownReason().isPresent()) {
      getContext()
          .getLog()
          .info("The projection {} was interrupted by the shutdown: {}", id, Printable.of(failure));
    } else {
      getContext().getLog().warn("The projection {} {}", id, what, failure);
    }
  }

  private static EnvelopePosition placeOf(ItemPosition item) {
    return new EnvelopePosition(
        item.persistenceId(),
        item.number(),
        Offset.sequence(Stamps.offsetOf(item.stamp())),
        item.timestamp());
  }

  private Behavior<Object> onStop() {
    isStopping = true;
    return running == null ? goOn() : stopRun();
  }

  private Behavior<Object> onEnd() {
    progress.forget();
    progress.halted();
    ProjectionWatch.of(getContext().getSystem()).remove(plan.name(), control);
    String why = "The projection " + plan.name() + " has stopped meanwhile. Try again.";
    changes.forEach(
        change -> change.result().completeExceptionally(new IllegalStateException(why)));
    return stopRun();
  }

  private Behavior<Object> stopRun() {
    if (running != null) {
      running.stop();
    }
    return this;
  }
}
