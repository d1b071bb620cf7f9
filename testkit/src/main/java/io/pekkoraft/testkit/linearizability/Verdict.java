package io.pekkoraft.testkit.linearizability;

import io.pekkoraft.annotation.StableApi;
import org.apache.pekko.annotation.DoNotInherit;

/** The result of a {@link LinearizabilityChecker}. */
@StableApi
@DoNotInherit
public sealed interface Verdict {

  /**
   * The checker found an order of the operations that explains all responses.
   *
   * @param operations the number of operations in all partitions
   * @param configurations the number of partial orderings that the search examined
   */
  record Linearizable(long operations, long configurations) implements Verdict {}

  /**
   * No order of the operations explains all responses.
   *
   * @param explanation a human-readable description of the operations that conflict
   */
  record NotLinearizable(String explanation) implements Verdict {}

  /**
   * The search gave up, so the history may or may not be linearizable. To get a result, spread the
   * load over more keys, reduce the number of operations with an unknown outcome (see {@link
   * RotatingKeys}), or raise the checker's budget.
   *
   * @param reason why the search was too large
   */
  record Unknown(String reason) implements Verdict {}

  /**
   * Fails the test unless the history is linearizable.
   *
   * @return this verdict
   * @throws AssertionError unless the verdict is {@link Linearizable}
   */
  default Linearizable orFail() {
    if (this instanceof Linearizable linearizable) {
      return linearizable;
    }
    throw new AssertionError(this instanceof NotLinearizable not ? not.explanation() : toString());
  }
}
