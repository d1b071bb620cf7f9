package io.pekkoraft.replicated;

import io.pekkoraft.replicated.SerializedValues.UnserializableException;
import io.pekkoraft.values.ChangesInPlace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes the state, and refuses it if its copy would differ. Every snapshot goes through this
 * check, so the log is kept for as long as only the log can rebuild the state. The check also runs
 * between snapshots, so that the status names the field long before the log is full.
 *
 * <p>The member goes on applying commands. All members find the same difference, so the whole group
 * would stop otherwise, and no command could repair the state.
 */
final class RoundTripCheck {
  private static final Logger LOG = LoggerFactory.getLogger(Replicated.class);
  private static final String STATE = "the state";
  private static final int MAX_ERROR_CHARS = 800;

  private final String name;
  private final SerializedValues values;
  private final SerializerWatch serializer;
  private final ChangesInPlace changes = new ChangesInPlace();
  private volatile String finding = "";
  private volatile boolean isDue;
  private int lastBytes;

  RoundTripCheck(String name, SerializedValues values, SerializerWatch serializer) {
    this.name = name;
    this.values = values;
    this.serializer = serializer;
  }

  /**
   * Records that a handler has run.
   *
   * @param isReplaced whether the handler returned a new state object
   */
  void changed(boolean isReplaced) {
    if (isReplaced) {
      changes.stateIsReplaced();
    }
    if (!isDue) {
      isDue = true;
    }
  }

  /** Clears the findings, because a snapshot has replaced the state. */
  void restored() {
    finding = "";
    isDue = false;
  }

  boolean isDue() {
    return isDue;
  }

  String finding() {
    String refusal = serializer.refusal();
    return refusal == null ? finding : described("Correct the code", refusal);
  }

  /** The size of the state in bytes when it was last serialized. */
  int lastBytes() {
    return lastBytes;
  }

  void check(Object state) {
    try {
      var unused = write(state);
    } catch (UnserializableException expected) {
      // The failure has been recorded as the finding.
    }
  }

  /** Serializes the state like {@link SerializedValues#writeState}, and records a failure. */
  byte[] write(Object state) {
    try {
      byte[] bytes = serializer.write(state, () -> values.writeState(STATE, state, changes));
      lastBytes = bytes.length;
      finding = "";
      return bytes;
    } catch (UnserializableException e) {
      report(e);
      throw e;
    } finally {
      isDue = false;
    }
  }

  private void report(UnserializableException failure) {
    boolean isNew = finding.isEmpty();
    finding =
        described(
            "Send a command that removes the value, or correct the code",
            String.valueOf(failure.getMessage()));
    if (isNew) {
      LOG.warn("'{}': {}", name, finding());
    }
  }

  private static String described(String remedy, String error) {
    return "no snapshot can be written, so the log will fill up. %s. The cause is that %s"
        .formatted(remedy, error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS)));
  }
}
