package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.Picture;
import io.pekkoraft.testkit.engine.Pictures;
import io.pekkoraft.testkit.search.Choices;
import io.pekkoraft.testkit.search.RunResult;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a test on a cluster of its own. */
final class TestRun {
  private static final long STOP_MILLIS = 10_000;

  private final Choices.Plan plan;
  private final Supplier<SeededKit.Started> starter;
  private final boolean drawn;
  private SeededKit.@Nullable Started started;
  private @Nullable Picture picture;
  private @Nullable RunResult failed;
  private final Duration timeout;
  private final long beganNanos = System.nanoTime();

  /** The thread that has last let virtual time pass. */
  private volatile Thread driver = Thread.currentThread();

  /** The thread that JUnit has left behind after a timeout. */
  private volatile @Nullable Thread abandoned;

  /**
   * @param drawn whether to record the run for a {@link Picture}. Recording slows the run down
   * @param timeout the real time after which JUnit interrupts the test
   */
  TestRun(Choices.Plan plan, Supplier<SeededKit.Started> starter, boolean drawn, Duration timeout) {
    this.timeout = timeout;
    this.plan = plan;
    this.starter = starter;
    this.drawn = drawn;
  }

  /** Returns the cluster, which starts when the test first needs it. */
  Object cluster() {
    if (started == null) {
      if (drawn) {
        Pictures.beginScenario();
      }
      try {
        started = starter.get();
      } finally {
        picture = Pictures.endScenario();
      }
      started.choices().follow(plan.abandonedWhen(nanos -> hasTimedOut()));
    }
    return started.cluster();
  }

  /** The simulation ignores interrupts, so a test that waits in a loop would never end. */
  private boolean hasTimedOut() {
    Thread thread = Thread.currentThread();
    driver = thread;
    return thread.equals(abandoned)
        || (thread.isInterrupted()
            && Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(timeout) >= 0);
  }

  /** Ends the run on another thread, which would change the cluster while it is being described. */
  private void abandon(Thread thread) {
    abandoned = thread;
    try {
      thread.join(STOP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  Choices.Plan plan() {
    return plan;
  }

  @Nullable Picture picture() {
    return picture;
  }

  /** Checks the invariants once more, because the test's last action may have violated one. */
  void check() {
    if (started != null) {
      started.check().run();
      started.choices().checkComplete();
    }
  }

  /** Records a failure, unless the run has failed before. */
  void failed(Throwable failure) {
    if (failed == null) {
      Thread thread = driver;
      if (MethodTimeout.hasCaused(failure) && !thread.equals(Thread.currentThread())) {
        abandon(thread);
      }
      failed =
          started == null ? withoutSteps(failure) : started.choices().result(plan.seed(), failure);
      if (picture != null) {
        picture.failed(FailureReport.compact(failure.toString()));
      }
    }
  }

  RunResult result() {
    return failed == null ? withoutSteps(null) : failed;
  }

  private RunResult withoutSteps(@Nullable Throwable failure) {
    return new RunResult(plan.seed(), failure, 0, "", List.of(), List.of(), List.of());
  }

  void close() {
    if (started != null) {
      started.close().run();
    }
  }
}
