package io.pekkoraft.machine;

import java.util.function.Predicate;
import org.apache.pekko.annotation.InternalApi;

/** A state machine that is notified of the size of its group's {@link SessionTable}. */
@InternalApi
public interface SessionUsage {

  /**
   * Called after entries were applied or a state was restored. Must not throw.
   *
   * @param keyLimitBytes the current limit on the total size of the idempotency keys
   * @param knowsKey tests whether an idempotency key is stored; thread-safe
   */
  void sessionsUse(long bytes, long keyLimitBytes, Predicate<String> knowsKey);
}
