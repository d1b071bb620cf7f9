package io.pekkoraft.testkit.client;

import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Runs the production client on virtual time, on the simulation thread, to which other threads pass
 * their tasks. It never shuts down.
 */
record SimulatedClientScheduler(Simulator simulation, Requests requests)
    implements ClientScheduler {

  @Override
  public long monotonicNanos() {
    return simulation.nowNanos();
  }

  @Override
  public boolean schedule(Duration delay, Runnable task) {
    Runnable add = () -> simulation.schedule(Math.max(0, delay.toNanos()), task);
    if (requests.isSimulationThread()) {
      add.run();
    } else {
      requests.enter(CompletableFuture.completedFuture(null), add);
    }
    return true;
  }

  @Override
  public void execute(Runnable task) {
    if (requests.isSimulationThread()) {
      simulation.schedule(0, task);
    } else {
      requests.enter(CompletableFuture.completedFuture(null), task);
    }
  }

  @Override
  public <T> void completeAfter(CompletableFuture<T> future, Duration delay, Supplier<T> value) {
    // The future belongs to a request, whose current attempt may time out at the same instant. The
    // attempt's outcome is more specific than the supplied value. The extra execute() lets that
    // attempt complete the future first.
    schedule(delay, () -> execute(() -> future.complete(value.get())));
  }

  @Override
  public <T> CompletionStage<T> handOver(CompletionStage<T> stage) {
    return stage;
  }
}
