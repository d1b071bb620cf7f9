package io.pekkoraft.journal.projection;

import com.typesafe.config.Config;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.group.ProjectionProgress;
import io.pekkoraft.journal.group.ProjectionWatch;
import io.pekkoraft.journal.projection.ProjectionPlan.Backoff;
import io.pekkoraft.journal.projection.ProjectionPlan.Saving;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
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
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.javadsl.ActorHandler;
import org.apache.pekko.projection.javadsl.Handler;
import org.jspecify.annotations.Nullable;

/** Starts a projection, starts it again after each failure, and stops it. */
public final class ProjectionActor<O, E> extends AbstractBehavior<Object> {
  private record Restart() {}

  private record Ended(ProjectionRun<?, ?> run, Optional<Throwable> failure, String place) {}

  private final TimerScheduler<Object> timers;
  private final ProjectionPlan<O, E> plan;
  private final Saving saving;
  private final Backoff backoff;
  private final ProjectionProgress progress;
  private @Nullable ProjectionRun<O, E> running;
  private int failures;
  private boolean isStopping;

  private ProjectionActor(
      ActorContext<Object> context, TimerScheduler<Object> timers, ProjectionPlan<O, E> plan) {
    super(context);
    Config config = context.getSystem().settings().config();
    this.timers = timers;
    this.plan = plan;
    this.progress = ProjectionWatch.of(context.getSystem()).progressOf(plan.id().id());
    this.saving = plan.saving().orElseGet(() -> Saving.of(config));
    this.backoff = plan.backoff().orElseGet(() -> Backoff.of(config));
  }

  public static <O, E> Behavior<ProjectionBehavior.Command> create(ProjectionPlan<O, E> plan) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers -> new ProjectionActor<>(context, timers, plan).start()))
        .narrow();
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Restart.class, restart -> start())
        .onMessage(Ended.class, ended -> ended.run().equals(running), this::onEnded)
        .onMessageEquals(ProjectionBehavior.stopMessage(), this::onStop)
        .onSignal(PostStop.class, signal -> onEnd())
        .onSignal(PreRestart.class, signal -> onEnd())
        .build();
  }

  private Behavior<Object> start() {
    try {
      Handler<E> handler = Objects.requireNonNull(plan.handlers().get(), "the handler is null");
      if (handler instanceof ActorHandler<E, ?> actorHandler) {
        handler = withActor(actorHandler);
      }
      var watched = new WatchedHandler<>(handler, progress, getContext().getExecutionContext());
      var run = new ProjectionRun<>(getContext().getSystem(), plan, watched, saving);
      getContext()
          .pipeToSelf(
              run.start(),
              (failure, never) -> new Ended(run, failure, watched.place(plan.source())));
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
      ended
          .failure()
          .ifPresent(
              failure ->
                  getContext()
                      .getLog()
                      .warn("The projection {} failed while it stopped", plan.id().id(), failure));
      return Behaviors.stopped();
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
    progress.failed("it has failed" + place + " with " + failure.getClass().getName());
    double random = TimeAndChance.of(getContext().getSystem()).random().nextDouble();
    Duration delay = backoff.delay(failures++, random);
    getContext()
        .getLog()
        .warn(
            "The projection {} has failed{}, and starts again from its stored offset in {} ms",
            plan.id().id(),
            place,
            delay.toMillis(),
            failure);
    timers.startSingleTimer(new Restart(), delay);
  }

  private Behavior<Object> onStop() {
    isStopping = true;
    return running == null ? Behaviors.stopped() : stopRun();
  }

  private Behavior<Object> onEnd() {
    progress.clear();
    return stopRun();
  }

  private Behavior<Object> stopRun() {
    if (running != null) {
      running.stop();
    }
    return this;
  }
}
