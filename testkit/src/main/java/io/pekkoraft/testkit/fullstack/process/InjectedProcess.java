package io.pekkoraft.testkit.fullstack.process;

import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A simulated process, as the classes that {@link Injection} copies into Scala's class loader see
 * it. Those classes are named {@code Injected...}, and may use only each other and the JDK.
 */
public interface InjectedProcess extends Executor {
  /** Finds the process whose code is running. It is set on the threads that have a simulation. */
  ThreadLocal<@Nullable Supplier<@Nullable InjectedProcess>> FINDER = new ThreadLocal<>();

  /** Returns the process whose code is running on this thread, or null if there is none. */
  static @Nullable InjectedProcess current() {
    Supplier<@Nullable InjectedProcess> finder = FINDER.get();
    return finder == null ? null : finder.get();
  }

  /** Returns whether the caller is on the thread that runs this process's simulation. */
  boolean isSimulationThread();

  /** Runs a task after a delay on the clock of this process's machine. */
  void schedule(long ownNanos, Runnable task);

  /**
   * Lets the simulation go on while the caller is blocked on a stage.
   *
   * @param ownNanos the caller's timeout, or {@code Long.MAX_VALUE} if it has none
   */
  void block(BooleanSupplier done, long ownNanos);

  /**
   * Notes that the running code registers a callback. Call the result just before the callback
   * runs, and run the task that it returns just after.
   */
  Supplier<Runnable> watch(Object callback);

  /**
   * Notes that a callback has thrown.
   *
   * @param isSeen tells whether any code has looked at the failed stage by now
   */
  void threw(Object callback, Throwable thrown, BooleanSupplier isSeen);

  /** Returns the random numbers for Pekko's own choices, which follow from the seed. */
  Random random();
}
