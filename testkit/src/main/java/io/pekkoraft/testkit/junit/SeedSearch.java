package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.search.Choices;
import io.pekkoraft.testkit.search.FailureShrinker;
import io.pekkoraft.testkit.search.KitOptions;
import io.pekkoraft.testkit.search.OrderTree;
import io.pekkoraft.testkit.search.RunResult;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.TestAbortedException;

/**
 * Manages all runs of a test for one seed. JUnit performs the first run. Afterwards, this class
 * runs the test again for each other order of message delivery that the test explores. If a run
 * fails, this class shrinks the run to fewer steps, and reports the failure.
 */
final class SeedSearch {
  private static final String OLD_JUNIT =
      "The test kit needs JUnit 5.11 or newer to run a test again, for another order or to shrink"
          + " a failure. This JUnit is "
          + Objects.toString(Test.class.getPackage().getImplementationVersion(), "older")
          + ".";
  private static final String FACTORY =
      "The test kit cannot run the dynamic tests of a @TestFactory again, for another order or to"
          + " shrink a failure. Use @RaftTest, @ApplicationTest or @ParameterizedTest.";

  private final ClusterExtension extension;
  private final ExtensionContext context;
  private final SeededKit kit;
  private final FailureReport report;
  private final @Nullable Long shrinkSeconds = KitOptions.number(KitOptions.SHRINK_SECONDS);
  private final Duration timeout;
  private final TestRun first;
  private volatile TestRun current;

  SeedSearch(ClusterExtension extension, ExtensionContext context, SeededKit kit) {
    this.extension = extension;
    this.context = context;
    this.kit = kit;
    report = new FailureReport(kit.seed(), context);
    timeout =
        MethodTimeout.ofTest(context)
            .map(MethodTimeout::limit)
            .orElse(ChronoUnit.FOREVER.getDuration());
    first =
        new TestRun(
            Choices.Plan.first(kit.seed()), () -> kit.start(report.replay()), true, timeout);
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

  private boolean isFactory() {
    return AnnotationSupport.isAnnotated(context.getTestMethod(), TestFactory.class);
  }

  private void otherOrders() {
    OrderTree orders = first.plan().orders();
    while (orders.next()) {
      if (orders.runs() == 1) {
        checkRepeatable();
      }
      TestRun run = again(first.plan(), false);
      Throwable failure = run.result().failure();
      if (TestCopy.needsNewerJUnit(failure)) {
        throw new ExtensionConfigurationException(OLD_JUNIT);
      }
      if (failure != null) {
        explain(run);
        report.attachTo(failure);
        if (failure instanceof RuntimeException exception) {
          throw exception;
        }
        throw failure instanceof Error error ? error : new AssertionError(failure);
      }
    }
    if (orders.hasSummary()) {
      System.out.println(
          report.name() + " with seed " + first.plan().seed() + " " + orders.summary());
    }
  }

  private void checkRepeatable() {
    if (isFactory()) {
      throw new ExtensionConfigurationException(FACTORY);
    }
    if (!otherExtensions().isEmpty()) {
      throw new ExtensionConfigurationException(
          "The kit does not search this test's orders. " + otherExtensions().strip());
    }
  }

  private String otherExtensions() {
    List<String> names = SharedFixtures.extensions(context);
    return names.isEmpty()
        ? ""
        : "JUnit calls "
            + String.join(" and ", names)
            + " only once for all runs of a seed, so one run may see the state of another. Set up"
            + " that state in @BeforeEach instead.\n";
  }

  /** Returns a warning if an earlier run may have caused a failure. */
  private String sharedState() {
    return otherExtensions()
        + (new TestCopy(context).sharesAnInstance()
            ? "With the lifecycle PER_CLASS, all runs share the test's fields. This report is true"
                + " only if @BeforeEach resets them.\n"
            : "");
  }

  private void explain(TestRun run) {
    OrderTree orders = first.plan().orders();
    String order = orders.isUsed() ? " in order " + (orders.runs() + 1) : "";
    RunResult result = run.result();
    Throwable failure = Objects.requireNonNull(result.failure());
    if (!result.isShrinkable() || MethodTimeout.hasCaused(failure)) {
      report.describe(result, order, sharedState(), run.picture());
    } else if (isFactory()) {
      report.describe(result, order, FACTORY + "\n", run.picture());
    } else if (FailedSeedLimit.hasFailed(context)) {
      report.describe(
          result,
          order,
          "Only the first failed seed is shrunk. Replay this one to shrink it.\n",
          run.picture());
    } else {
      shrink(run, report.kindOf(failure), order);
    }
    report.print();
  }

  private void shrink(TestRun run, String kind, String order) {
    FailureShrinker.Shrunk shrunk =
        new FailureShrinker(
                run.result(),
                plan -> again(plan, false).result(),
                other -> report.kindOf(other).equals(kind),
                kit.runsForShrinking(),
                shrinkSeconds == null ? null : Duration.ofSeconds(shrinkSeconds))
            .shrink();
    String advice =
        TestCopy.needsNewerJUnit(current.result().failure())
            ? OLD_JUNIT + "\n"
            : shrunk.advice() + sharedState();
    Choices.Plan plan = shrunk.plan();
    report.describe(
        shrunk.run(), order, advice, (plan == null ? run : again(plan, true)).picture());
  }

  private TestRun again(Choices.Plan plan, boolean drawn) {
    TestCopy copy = new TestCopy(context);
    current =
        new TestRun(
            plan,
            () ->
                copy.counterpart(extension)
                    .kit(copy.instances())
                    .seed(plan.seed())
                    .start(report.replay()),
            drawn,
            timeout);
    copy.run(current);
    return current;
  }
}
