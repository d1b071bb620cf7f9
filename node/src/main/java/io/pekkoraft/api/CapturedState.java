package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.io.IOException;
import java.io.OutputStream;

/**
 * A point-in-time view of a state machine's state, taken between two commands by {@link
 * StateMachine#capture}. Later commands must not change it. It is used by a single thread, which is
 * not the thread of the state machine.
 */
@StableApi
public interface CapturedState extends AutoCloseable {

  /**
   * Writes the bytes that {@link StateMachine#writeSnapshot} would have written at the time of the
   * capture. The member calls this method at most once.
   *
   * <p>Under load, writes to {@code out} are throttled to {@code
   * pekko-raft.snapshot-bytes-per-second-under-load}, so do not hold a lock that {@code apply}
   * needs.
   *
   * @throws IOException if {@code out} throws it, which also happens when the member stops
   */
  void writeTo(OutputStream out) throws IOException;

  /** Releases the view. The member calls this method whether or not the view was written. */
  @Override
  default void close() {}
}
