package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.search.Choices;
import io.pekkoraft.testkit.search.FailureShrinker;
import io.pekkoraft.testkit.search.OrderTree;
import io.pekkoraft.testkit.search.RunResult;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * Manages all runs of a test for one seed. JUnit performs the first run. Afterwards, this class
 * runs the test again for each other order of message delivery that the test explores. If a run
 * fails, this class shrinks the run to fewer steps, and reports the failure.
 */
final class SeedSearch {
  private static final long SHRINK_SECONDS = 30;

  private final ClusterExtension extension;
  private final ExtensionContext context;
  private final FailureReport report;
  private final Duration shrinkLimit =
      Duration.ofSeconds(
          Objects.requireNonNullElse(Seeds.property("raft.shrink.seconds"), SHRINK_SECONDS));
  private final TestRun first;
  private TestRun current;

  SeedSearch(ClusterExtension extension, ExtensionContext context) {
    this.extension = extension;
    this.context = context;
    SeededKit kit = extension.kit(context.getRequiredTestInstance());
    report = new FailureReport(kit.seed(), context);
    first = new TestRun(Choices.Plan.first(kit.seed()), () -> kit.start(report.replay()), true);
    current = first;
  }

  Object cluster() {
    return current.cluster();
  }

  /**
   * Called when the test method has returned normally in the first run. Performs the final checks.
   */
  void passed() {
    try {
      first.check();
    } catch (AssertionError wrong) {
      failed(wrong);
      throw wrong;
    }
    report.passed(first.picture());
  }

  /**
   * Attaches the report to a failure of the first run at once, so that other extensions see the
   * report when they handle the failure.
   */
  void failed(Throwable failure) {
    if (first.result().failure() == null && !(failure instanceof TestAbortedException)) {
      first.failed(failure);
      report.describe(first.result(), "", "", first.picture());
      report.attachTo(failure);
    }
  }

  /**
   * Performs the remaining runs. If the test fails with another delivery order, throws that
   * failure.
   */
  void finish() {
    context.getExecutionException().ifPresent(this::failed);
    first.close();
    if (first.result().failure() == null) {
      context.getExecutionException().ifPresent(assumption -> first.plan().orders().exclude());
      otherOrders();
    } else if (context.getExecutionException().isPresent()) {
      explain(first);
    }
  }

  private void otherOrders() {
    OrderTree orders = first.plan().orders();
    while (orders.next()) {
      TestRun run = again(first.plan(), false);
      Throwable failure = run.result().failure();
      if (failure != null) {
        explain(run);
        report.attachTo(failure);
        if (failure instanceof RuntimeException exception) {
          throw exception;
        }
        throw failure instanceof Error error ? error : new AssertionError(failure);
      }
    }
    if (orders.isUsed()) {
      System.out.println(
          report.name() + " with seed " + first.plan().seed() + " " + orders.summary());
    }
  }

  private void explain(TestRun run) {
    OrderTree orders = first.plan().orders();
    String order = orders.isUsed() ? " in order " + (orders.runs() + 1) : "";
    RunResult result = run.result();
    if (!result.isShrinkable()) {
      report.describe(result, order, "", run.picture());
    } else if (FailedSeedLimit.hasFailed(context)) {
      report.describe(
          result,
          order,
          "Only the first failed seed is shrunk. Replay this one to shrink it.\n",
          run.picture());
    } else {
      String kind = report.kindOf(Objects.requireNonNull(result.failure()));
      FailureShrinker.Shrunk shrunk =
          new FailureShrinker(
                  result,
                  plan -> again(plan, false).result(),
                  other -> report.kindOf(other).equals(kind),
                  shrinkLimit)
              .shrink();
      Choices.Plan plan = shrunk.plan();
      report.describe(
          shrunk.run(), order, shrunk.advice(), (plan == null ? run : again(plan, true)).picture());
    }
    report.print();
  }

  private TestRun again(Choices.Plan plan, boolean drawn) {
    TestCopy copy = new TestCopy(context);
    current =
        new TestRun(
            plan,
            () ->
                copy.counterpart(extension)
                    .kit(copy.instance())
                    .seed(plan.seed())
                    .start(report.replay()),
            drawn);
    copy.run(current);
    return current;
  }
}
