package io.pekkoraft.testkit.fullstack.process;

import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stage that shows its callbacks to the simulated process, and knows whether any code has looked
 * at its failure. The JDK has no hook around a callback, so each method that takes one is
 * overridden. The callbacks run at the same moments as without this class.
 */
public abstract class InjectedCallbacks<T> extends CompletableFuture<T> {
  private final Queue<InjectedCallbacks<?>> dependents = new ConcurrentLinkedQueue<>();
  private volatile boolean isLookedAt;

  /** For the subclasses. */
  protected InjectedCallbacks() {}

  /** Returns the process whose code is running on this thread, or null if there is none. */
  protected abstract @Nullable InjectedProcess runningProcess();

  /** Notes a stage that a failure of this one would fail too, and returns it. */
  protected final <U> CompletableFuture<U> dependent(InjectedCallbacks<U> stage) {
    dependents.add(stage);
    return stage;
  }

  final void lookAt() {
    isLookedAt = true;
  }

  final boolean isSeen() {
    return isLookedAt || dependents.stream().anyMatch(InjectedCallbacks::isSeen);
  }

  /** Finds the stages that another waits for, as that of {@code allOf} does without any call. */
  final void noteWaiters() {
    if (getNumberOfDependents() > dependents.size()) {
      lookAt();
    }
    dependents.forEach(InjectedCallbacks::noteWaiters);
  }

  @Override
  public CompletableFuture<T> toCompletableFuture() {
    lookAt();
    return this;
  }

  @Override
  public T join() {
    lookAt();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    lookAt();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    lookAt();
    return super.get(timeout, unit);
  }

  @Override
  public T getNow(T valueIfAbsent) {
    lookAt();
    return super.getNow(valueIfAbsent);
  }

  @Override
  public boolean isCompletedExceptionally() {
    lookAt();
    return super.isCompletedExceptionally();
  }

  @Override
  public Throwable exceptionNow() {
    lookAt();
    return super.exceptionNow();
  }

  private <U> CompletableFuture<U> register(
      Object callback, Function<InjectedRun, CompletableFuture<U>> registration) {
    InjectedRun run = new InjectedRun(this, Objects.requireNonNull(callback));
    CompletableFuture<U> result = registration.apply(run);
    run.result = result instanceof InjectedCallbacks<U> watched ? watched : null;
    return result;
  }

  @Override
  public <U> CompletableFuture<U> thenApply(Function<? super T, ? extends U> callback) {
    return register(callback, run -> super.thenApply(run.function(callback)));
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(Function<? super T, ? extends U> callback) {
    return register(callback, run -> super.thenApplyAsync(run.function(callback)));
  }

  @Override
  public <U> CompletableFuture<U> thenApplyAsync(
      Function<? super T, ? extends U> callback, Executor executor) {
    return register(callback, run -> super.thenApplyAsync(run.function(callback), executor));
  }

  @Override
  public CompletableFuture<Void> thenAccept(Consumer<? super T> callback) {
    return register(callback, run -> super.thenAccept(run.consumer(callback)));
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> callback) {
    return register(callback, run -> super.thenAcceptAsync(run.consumer(callback)));
  }

  @Override
  public CompletableFuture<Void> thenAcceptAsync(Consumer<? super T> callback, Executor executor) {
    return register(callback, run -> super.thenAcceptAsync(run.consumer(callback), executor));
  }

  @Override
  public CompletableFuture<Void> thenRun(Runnable callback) {
    return register(callback, run -> super.thenRun(run.action(callback)));
  }

  @Override
  public CompletableFuture<Void> thenRunAsync(Runnable callback) {
    return register(callback, run -> super.thenRunAsync(run.action(callback)));
  }

  @Override
  public CompletableFuture<Void> thenRunAsync(Runnable callback, Executor executor) {
    return register(callback, run -> super.thenRunAsync(run.action(callback), executor));
  }

  @Override
  public <U> CompletableFuture<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> callback) {
    return register(callback, run -> super.thenCompose(run.function(callback)));
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> callback) {
    return register(callback, run -> super.thenComposeAsync(run.function(callback)));
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> callback, Executor executor) {
    return register(callback, run -> super.thenComposeAsync(run.function(callback), executor));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> callback) {
    return register(callback, run -> super.thenCombine(other, run.combination(callback)));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> callback) {
    return register(callback, run -> super.thenCombineAsync(other, run.combination(callback)));
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other,
      BiFunction<? super T, ? super U, ? extends V> callback,
      Executor executor) {
    return register(
        callback, run -> super.thenCombineAsync(other, run.combination(callback), executor));
  }

  @Override
  public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> callback) {
    return register(callback, run -> super.handle(run.handler(callback)));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> callback) {
    return register(callback, run -> super.handleAsync(run.handler(callback)));
  }

  @Override
  public <U> CompletableFuture<U> handleAsync(
      BiFunction<? super T, Throwable, ? extends U> callback, Executor executor) {
    return register(callback, run -> super.handleAsync(run.handler(callback), executor));
  }

  @Override
  public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> callback) {
    return register(callback, run -> super.whenComplete(run.observer(callback)));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> callback) {
    return register(callback, run -> super.whenCompleteAsync(run.observer(callback)));
  }

  @Override
  public CompletableFuture<T> whenCompleteAsync(
      BiConsumer<? super T, ? super Throwable> callback, Executor executor) {
    return register(callback, run -> super.whenCompleteAsync(run.observer(callback), executor));
  }

  @Override
  public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> callback) {
    return register(callback, run -> super.exceptionally(run.recovery(callback)));
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> callback) {
    return register(callback, run -> super.exceptionallyAsync(run.recovery(callback)));
  }

  @Override
  public CompletableFuture<T> exceptionallyAsync(
      Function<Throwable, ? extends T> callback, Executor executor) {
    return register(callback, run -> super.exceptionallyAsync(run.recovery(callback), executor));
  }
}
