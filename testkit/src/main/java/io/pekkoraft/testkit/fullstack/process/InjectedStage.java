package io.pekkoraft.testkit.fullstack.process;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The superclass that {@link Injection} gives to the stages of Pekko's Java API, and the class of
 * the stages that a simulation derives from them. It keeps their callbacks, timeouts and waits
 * inside the simulation. A stage that no simulated process touches is an ordinary {@link
 * CompletableFuture}.
 */
public class InjectedStage<T> extends InjectedCallbacks<T> {
  /**
   * The process that created or completed the first stage of this chain. A test can ask from
   * outside a process, and then only the completion shows that the chain is simulated.
   */
  private final AtomicReference<@Nullable InjectedProcess> origin;

  /** Called by Scala. */
  public InjectedStage() {
    this(new AtomicReference<>(InjectedProcess.current()));
  }

  private InjectedStage(AtomicReference<@Nullable InjectedProcess> origin) {
    this.origin = origin;
  }

  /** Called by Scala in place of {@code new CompletableFuture()}. */
  public static <U> CompletableFuture<U> create() {
    return hasSimulation() ? new InjectedStage<>() : new CompletableFuture<>();
  }

  private static boolean hasSimulation() {
    return InjectedProcess.FINDER.get() != null;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return hasSimulation() ? dependent(new InjectedStage<>(origin)) : new CompletableFuture<>();
  }

  @Override
  protected @Nullable InjectedProcess runningProcess() {
    return InjectedProcess.current();
  }

  /** Returns the process that simulates this stage for the caller, or null if there is none. */
  private @Nullable InjectedProcess process() {
    InjectedProcess running = InjectedProcess.current();
    if (running != null) {
      return running;
    }
    InjectedProcess first = origin.get();
    return first != null && first.isSimulationThread() ? first : null;
  }

  @Override
  public boolean complete(T value) {
    origin.compareAndSet(null, InjectedProcess.current());
    return super.complete(value);
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    origin.compareAndSet(null, InjectedProcess.current());
    return super.completeExceptionally(failure);
  }

  /**
   * A callback of a process becomes a task of that process. A callback of the test runs as soon as
   * the stage is complete, because the test does not pause or crash with a process.
   */
  @Override
  public Executor defaultExecutor() {
    InjectedProcess running = InjectedProcess.current();
    if (running != null) {
      return running;
    }
    Executor real = super.defaultExecutor();
    if (!hasSimulation()) {
      return real;
    }
    return callback -> {
      if (process() == null) {
        real.execute(callback);
      } else {
        callback.run();
      }
    };
  }

  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    InjectedProcess process = process();
    if (process == null) {
      return super.orTimeout(timeout, unit);
    }
    process.schedule(unit.toNanos(timeout), () -> completeExceptionally(new TimeoutException()));
    return this;
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    InjectedProcess process = process();
    if (process == null) {
      return super.completeOnTimeout(value, timeout, unit);
    }
    process.schedule(unit.toNanos(timeout), () -> complete(value));
    return this;
  }

  @Override
  public T join() {
    block(Long.MAX_VALUE);
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    block(Long.MAX_VALUE);
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    block(unit.toNanos(timeout));
    boolean hasWaited = InjectedProcess.current() != null;
    return super.get(hasWaited ? 0 : timeout, unit);
  }

  private void block(long nanos) {
    InjectedProcess process = process();
    if (process != null && !isDone()) {
      process.block(this::isDone, nanos);
    }
  }
}
