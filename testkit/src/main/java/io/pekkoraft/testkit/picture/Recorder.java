package io.pekkoraft.testkit.picture;

import org.apache.pekko.annotation.InternalApi;

/** Fills a {@link Recording} during a run, on the thread of that run. */
@InternalApi
public interface Recorder {

  /** Returns what has been recorded so far. */
  Recording recording();

  /** Returns the present time of the run. */
  long nowNanos();

  /** Returns the command that repeats the run. */
  String replay();

  /**
   * Records that the run has failed. Does nothing if a failure is already recorded.
   *
   * @param violated a short name for the failure
   * @param how a longer description
   */
  void failed(String violated, String how);
}
