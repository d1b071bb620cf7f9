package io.pekkoraft.testkit.junit;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Skips the remaining seeds of a test after several have failed. One bug usually fails all seeds,
 * and each failure prints a long report.
 */
final class FailedSeedLimit implements ExecutionCondition, AfterEachCallback {
  private static final Namespace NAMESPACE = Namespace.create(FailedSeedLimit.class);
  private static final int ENOUGH = 3;

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext seed) {
    return failed(seed).get() < ENOUGH
        ? ConditionEvaluationResult.enabled("few seeds have failed")
        : ConditionEvaluationResult.disabled(
            ENOUGH + " seeds of this test have failed; run others with -Draft.seed.first");
  }

  @Override
  public void afterEach(ExtensionContext seed) {
    if (seed.getExecutionException().isPresent()) {
      failed(seed).incrementAndGet();
    }
  }

  /** Returns whether an earlier seed of the same test has failed. */
  static boolean hasFailed(ExtensionContext seed) {
    return failed(seed).get() > 0;
  }

  /** Returns the failure count that all seeds of a test share through their parent context. */
  private static AtomicInteger failed(ExtensionContext seed) {
    ExtensionContext test = seed.getParent().orElse(seed);
    return test.getStore(NAMESPACE)
        .getOrComputeIfAbsent(test.getUniqueId(), id -> new AtomicInteger(), AtomicInteger.class);
  }
}
