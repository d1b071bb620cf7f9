package io.pekkoraft.role;

import org.apache.pekko.annotation.InternalApi;

/** A state machine that wants to know the size of the {@link SessionTable} beside it. */
@InternalApi
public interface SessionUsage {

  /** Called after entries were applied or a state was restored. Must not throw. */
  void sessionsUse(long bytes);
}
