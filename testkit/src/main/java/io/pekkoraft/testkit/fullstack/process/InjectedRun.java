package io.pekkoraft.testkit.fullstack.process;

import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Wraps one callback of an {@link InjectedCallbacks stage}, and shows its run to the process. */
final class InjectedRun {
  private final InjectedCallbacks<?> source;
  private final Object callback;
  private final Supplier<Runnable> watch;

  /** The stage that the callback completes. It is not yet known if the callback runs at once. */
  volatile @Nullable InjectedCallbacks<?> result;

  InjectedRun(InjectedCallbacks<?> source, Object callback) {
    this.source = source;
    this.callback = callback;
    InjectedProcess process = source.runningProcess();
    watch = process == null ? () -> () -> {} : process.watch(callback);
  }

  <A, R> Function<A, R> function(Function<A, R> code) {
    return value -> call(null, () -> code.apply(value));
  }

  <A> Consumer<A> consumer(Consumer<A> code) {
    return value -> run(null, () -> code.accept(value));
  }

  Runnable action(Runnable code) {
    return () -> run(null, code);
  }

  <A, B, R> BiFunction<A, B, R> combination(BiFunction<A, B, R> code) {
    return (one, other) -> call(null, () -> code.apply(one, other));
  }

  <A, R> BiFunction<A, Throwable, R> handler(BiFunction<A, Throwable, R> code) {
    source.lookAt();
    return (value, failure) -> call(failure, () -> code.apply(value, failure));
  }

  <A> BiConsumer<A, Throwable> observer(BiConsumer<A, ? super Throwable> code) {
    source.lookAt();
    return (value, failure) -> run(failure, () -> code.accept(value, failure));
  }

  <R> Function<Throwable, R> recovery(Function<Throwable, R> code) {
    source.lookAt();
    return failure -> call(failure, () -> code.apply(failure));
  }

  private void run(@Nullable Throwable given, Runnable code) {
    var unused =
        call(
            given,
            () -> {
              code.run();
              return true;
            });
  }

  /**
   * @param given the failure that the callback is given, which it may throw again
   */
  private <R> R call(@Nullable Throwable given, Supplier<R> code) {
    InjectedProcess process = source.runningProcess();
    if (process == null) {
      return code.get();
    }
    Runnable check = watch.get();
    try {
      return code.get();
    } catch (Exception | AssertionError thrown) {
      if (given == null || !rootOf(thrown).equals(rootOf(given))) {
        threw(process, thrown);
      }
      throw thrown;
    } finally {
      check.run();
    }
  }

  private void threw(InjectedProcess process, Throwable thrown) {
    InjectedCallbacks<?> failing = result;
    if (failing != null) {
      failing.noteWaiters();
    }
    process.threw(callback, thrown, this::isSeen);
  }

  private boolean isSeen() {
    InjectedCallbacks<?> failed = result;
    return failed == null || failed.isSeen();
  }

  private static Throwable rootOf(Throwable thrown) {
    Throwable cause = thrown.getCause();
    return cause == null ? thrown : rootOf(cause);
  }
}
