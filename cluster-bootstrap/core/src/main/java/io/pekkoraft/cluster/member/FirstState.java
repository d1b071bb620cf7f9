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
 * The state that a state machine had before any command. A member that comes back as a new one, in
 * the same process, begins with it.
 */
final class FirstState {
  private static final Logger LOG = LoggerFactory.getLogger(FirstState.class);

  private final StateMachine stateMachine;
  private boolean isUsed;

  /** Null if it could not be written. */
  private byte @Nullable [] state;

  FirstState(StateMachine stateMachine) {
    this.stateMachine = stateMachine;
  }

  /** To be called each time before the state machine is used; the first time counts. */
  synchronized void keep() {
    if (isUsed || stateMachine instanceof DurableState) { // that one is asked where it stands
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

  /** To be called when nobody uses the state machine any more. */
  synchronized void restore() throws IOException {
    byte[] first = state;
    if (first != null) {
      try {
        stateMachine.useVersion(1); // the log is replayed from its first entry, by the first rules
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
