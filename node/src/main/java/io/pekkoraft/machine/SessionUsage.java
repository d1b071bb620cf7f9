package io.pekkoraft.machine;

import java.util.function.Predicate;
import org.apache.pekko.annotation.InternalApi;

/** A state machine that wants to know the size of the {@link SessionTable} beside it. */
@InternalApi
public interface SessionUsage {

  /**
   * Called after entries were applied or a state was restored. Must not throw.
   *
   * @param keyLimitBytes the limit on idempotency keys that is in force
   * @param knowsKey whether an idempotency key is remembered; may be asked by any thread
   */
  void sessionsUse(long bytes, long keyLimitBytes, Predicate<String> knowsKey);
}
