package io.pekkoraft.client;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import scala.concurrent.ExecutionContext;

/** A {@link ClientScheduler} that uses an actor system's clock, scheduler and dispatchers. */
final class ActorSystemScheduler implements ClientScheduler {
  private final ActorSystem<?> system;
  private final TimeAndChance time;
  private final Completions completions;

  /**
   * Runs timers on the callback pool, which adds a thread when all its threads are busy. A timer
   * must not wait for a thread, because a session may expire if its keep-alive is late.
   */
  private final ExecutionContext timers;

  ActorSystemScheduler(ActorSystem<?> system) {
    this.system = system;
    this.time = TimeAndChance.of(system);
    this.completions = Completions.of(system);
    this.timers = ExecutionContext.fromExecutor(completions.executor());
  }

  @Override
  public long monotonicNanos() {
    return time.monotonicNanos();
  }

  @Override
  public boolean schedule(Duration delay, Runnable task) {
    try {
      system.scheduler().scheduleOnce(delay, task, timers);
      return true;
    } catch (IllegalStateException schedulerIsShutDown) {
      return false;
    }
  }

  @Override
  public void execute(Runnable task) {
    timers.execute(task);
  }

  @Override
  public <T> void completeAfter(CompletableFuture<T> future, Duration delay, Supplier<T> value) {
    var unused = Deadlines.complete(system, future, delay, value);
  }

  @Override
  public <T> CompletionStage<T> handOver(CompletionStage<T> stage) {
    return completions.handOver(stage);
  }
}
