package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.io.IOException;

/**
 * The slow part of a commit, which remains to be done after {@link DurableState#prepareCommit}
 * returns.
 */
@StableApi
@FunctionalInterface
public interface PreparedCommit {

  /**
   * Makes the state durable as it was when the commit was prepared, without the effects of later
   * commands. The member calls this method at most once, usually on another thread, and keeps
   * applying commands in the meantime. It discards log entries only after the method has returned.
   *
   * @throws IOException if the commit is not known to be durable; the member then prepares another
   *     commit later
   */
  void complete() throws IOException;
}
