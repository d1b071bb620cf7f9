package io.pekkoraft.api;

import java.io.IOException;
import java.io.OutputStream;
import org.apache.pekko.annotation.ApiMayChange;

/**
 * The state as it was between two commands, whatever is applied since. Used by one thread, another
 * one than that of the state machine.
 */
@ApiMayChange
public interface CapturedState extends AutoCloseable {

  /**
   * Writes what {@link StateMachine#writeSnapshot} would have written when this was captured. At
   * most once. Under load {@code out} takes its time ({@code
   * pekko-raft.snapshot-bytes-per-second-under-load}): hold no lock that {@code apply} needs.
   *
   * @throws IOException passed through from {@code out}, which also throws when the member stops
   */
  void writeTo(OutputStream out) throws IOException;

  /** It is needed no longer, written or not. */
  @Override
  default void close() {}
}
