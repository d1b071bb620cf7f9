package io.pekkoraft.cluster.member;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.callback.UserCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the initial state of a state machine. The state machine is reset to that state when the
 * node rejoins as a new member without a restart of the process.
 */
final class FirstState {
  private static final Logger LOG = LoggerFactory.getLogger(FirstState.class);

  private final StateMachine stateMachine;
  private boolean isUsed;

  /** The snapshot of the initial state; null if it could not be written. */
  private byte @Nullable [] state;

  FirstState(StateMachine stateMachine) {
    this.stateMachine = stateMachine;
  }

  /** Saves the state on the first call. Call this each time before the member's actors start. */
  synchronized void keep() {
    if (isUsed || stateMachine instanceof DurableState) { // a DurableState needs no reset
      return;
    }
    isUsed = true;
    try {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      stateMachine.writeSnapshot(out);
      state = out.toByteArray();
    } catch (Throwable failed) {
      UserCode.rethrowIfFatal(failed);
      LOG.warn(
          "The state machine cannot write its empty state. If this member's files are damaged, its"
              + " process has to be restarted.",
          failed);
    }
  }

  /** Resets the state machine, which must no longer be in use. */
  synchronized void restore() throws IOException {
    byte[] first = state;
    if (first != null) {
      try {
        stateMachine.useVersion(1); // the log is replayed from the start, where version 1 applies
        stateMachine.restore(new ByteArrayInputStream(first));
      } catch (Throwable failed) {
        UserCode.rethrowIfFatal(failed);
        throw new IOException(
            "the state machine cannot restore its first state: " + failed, failed);
      }
    } else if (isUsed) {
      throw new IOException(
          "the state machine could not write its first state; start this process again");
    }
  }
}
