package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.Picture;
import io.pekkoraft.testkit.Pictures;
import io.pekkoraft.testkit.search.Choices;
import io.pekkoraft.testkit.search.RunResult;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a test on a cluster of its own. */
final class TestRun {
  private final Choices.Plan plan;
  private final Supplier<SeededKit.Started> starter;
  private final boolean drawn;
  private SeededKit.@Nullable Started started;
  private @Nullable Picture picture;
  private @Nullable RunResult failed;

  /**
   * @param drawn whether to record the run for a {@link Picture}. Recording slows the run down
   */
  TestRun(Choices.Plan plan, Supplier<SeededKit.Started> starter, boolean drawn) {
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
      started.choices().follow(plan);
    }
    return started.cluster();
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
      failed =
          started == null ? withoutSteps(failure) : started.choices().result(plan.seed(), failure);
      if (picture != null) {
        picture.failed(failure.toString());
      }
    }
  }

  RunResult result() {
    return failed == null ? withoutSteps(null) : failed;
  }

  private RunResult withoutSteps(@Nullable Throwable failure) {
    return new RunResult(plan.seed(), failure, "", List.of(), List.of(), List.of());
  }

  void close() {
    if (started != null) {
      started.close().run();
    }
  }
}
