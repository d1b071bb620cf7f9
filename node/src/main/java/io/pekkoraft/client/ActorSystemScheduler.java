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

/** The clock, the scheduler and the dispatchers of an actor system, as a client needs them. */
final class ActorSystemScheduler implements ClientScheduler {
  private final ActorSystem<?> system;
  private final TimeAndChance time;
  private final Completions completions;

  /** Sessions and their locks live on retries and keep-alives, so these wait for no busy thread. */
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
