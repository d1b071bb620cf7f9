package io.pekkoraft.testing;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Waits in real time. Conditions are checked on the calling thread, at once and then every 20 ms.
 * If a condition throws, the wait ends.
 */
public final class Waiting {
  /** The default timeout. Only a failing test waits this long. */
  public static final Duration PATIENCE = Duration.ofMinutes(5);

  private Waiting() {}

  /** Awaitility with this project's defaults; {@code what} names the condition in a failure. */
  public static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .pollInSameThread()
        // Tests kill threads on purpose, and some install a handler of their own.
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(PATIENCE);
  }

  /** Waits for the condition, and adds the evidence, such as a log, to a failure. */
  public static void until(String what, Callable<Boolean> condition, Supplier<?> evidence) {
    until(await(what), condition, evidence);
  }

  /** The same for a wait with other settings, such as {@code await(what).atMost(time)}. */
  public static void until(
      ConditionFactory wait, Callable<Boolean> condition, Supplier<?> evidence) {
    try {
      wait.until(condition);
    } catch (ConditionTimeoutException late) {
      throw new AssertionError(late.getMessage() + "\n" + evidence.get(), late);
    }
  }

  /** Waits for a condition, and returns false on timeout. */
  public static boolean within(Duration patience, Callable<Boolean> condition) {
    return within(await("a condition").atMost(patience), condition);
  }

  /** The same for a wait with other settings. */
  public static boolean within(ConditionFactory wait, Callable<Boolean> condition) {
    try {
      wait.until(condition);
      return true;
    } catch (ConditionTimeoutException late) {
      return false;
    }
  }

  /** Waits for a value, and returns an empty result on timeout. */
  public static <T> Optional<T> find(ConditionFactory wait, Callable<Optional<T>> value) {
    try {
      return wait.until(value, Optional::isPresent);
    } catch (ConditionTimeoutException late) {
      return Optional.empty();
    }
  }

  /** Lets time pass as {@link #letPass} does, until {@link System#nanoTime} has this value. */
  public static void letPassUntil(long nanoTime) {
    long left = nanoTime - System.nanoTime();
    while (left > 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(left);
      left = nanoTime - System.nanoTime();
    }
  }

  /**
   * Sleeps, to set the length of a fault or the pace of a load. Never use it to wait for something
   * to happen. Returns early on an interrupt, and keeps the interrupt flag set.
   */
  public static void letPass(Duration time) {
    letPassUntil(System.nanoTime() + time.toNanos());
  }
}
