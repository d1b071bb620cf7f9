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
 * Waiting in real time. Conditions are checked on the calling thread, at once and then every 20 ms.
 * An exception of a condition ends the wait.
 */
public final class Waiting {
  /** How long a wait lasts unless the test says otherwise. Only a failure takes so long. */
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

  /** Waits for a condition that need not come true, and says whether it did. */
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

  /** Waits for a value that need not come. The result is empty if it did not come in time. */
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
   * Lets time pass on purpose, for the length of a fault or the pace of a load. Never use it to
   * wait for something to happen. It returns early if the thread is interrupted, and leaves it so.
   */
  public static void letPass(Duration time) {
    letPassUntil(System.nanoTime() + time.toNanos());
  }
}
