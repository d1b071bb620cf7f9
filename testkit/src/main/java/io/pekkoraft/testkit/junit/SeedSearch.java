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
 * All runs of a test for one seed. JUnit performs the first. When that has ended, this class runs
 * the other orders, shrinks a failure, and reports it.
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

  /** Ends the test method of the first run, which has thrown nothing. */
  void passed() {
    try {
      first.check();
    } catch (AssertionError wrong) {
      failed(wrong);
      throw wrong;
    }
    report.passed(first.picture());
  }

  /** Reports a failure of the first run at once, for other extensions that handle it. */
  void failed(Throwable failure) {
    if (first.result().failure() == null && !(failure instanceof TestAbortedException)) {
      first.failed(failure);
      report.describe(first.result(), "", "", first.picture());
      report.attachTo(failure);
    }
  }

  /** Performs the further runs, and throws the failure of a later order. */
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
