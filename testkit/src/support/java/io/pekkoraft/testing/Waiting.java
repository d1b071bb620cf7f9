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

  /**
   * Returns an Awaitility wait with this project's defaults. {@code what} names the condition in
   * the failure message.
   */
  public static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .pollInSameThread()
        // Tests kill threads on purpose, and some install their own handler for uncaught
        // exceptions.
        .dontCatchUncaughtExceptions()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(20))
        .atMost(PATIENCE);
  }

  /**
   * Waits for the condition. On a timeout, the failure message includes the evidence, such as a
   * log.
   */
  public static void until(String what, Callable<Boolean> condition, Supplier<?> evidence) {
    until(await(what), condition, evidence);
  }

  /**
   * Waits for the condition with the given settings, such as {@code await(what).atMost(time)}. On a
   * timeout, the failure message includes the evidence.
   */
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

  /** Waits for a condition with the given settings, and returns false on timeout. */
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

  /** Sleeps as {@link #letPass} does, until {@link System#nanoTime} reaches this value. */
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
