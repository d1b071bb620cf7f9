package io.pekkoraft.replicated;

import io.pekkoraft.api.StatusPhrases;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.replicated.SerializedValues.UnserializableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes the state, reads it back, and records how the copy differs. Every snapshot goes
 * through this check, so a difference is reported before any member can restore that snapshot. The
 * empty state needs no check, because every member begins with a deserialized copy of it.
 *
 * <p>A difference is reported but is not treated as an error, because it might not affect the
 * handlers. All members find the same difference. If they stopped because of it, the whole group
 * would stop at once. If they refused to take the snapshot, their logs would fill up.
 */
final class RoundTripCheck {
  private static final Logger LOG = LoggerFactory.getLogger(Replicated.class);
  private static final String STATE = "the state";
  private static final int DIFFERENCES_SHOWN = 3;
  private static final int MAX_ERROR_CHARS = 800;

  private final String name;
  private final SerializedValues values;
  private final ChangesInPlace changes = new ChangesInPlace();
  private volatile String finding = "";
  private volatile boolean isDue;
  private boolean hasFailed;
  private int lastBytes;

  RoundTripCheck(String name, SerializedValues values) {
    this.name = name;
    this.values = values;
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
    hasFailed = false;
    isDue = false;
  }

  boolean isDue() {
    return isDue;
  }

  String finding() {
    return finding;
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

  /**
   * Serializes the state like {@link SerializedValues#writeReadable}, and records how the copy
   * differs.
   */
  byte[] write(Object state) {
    List<Object> copy = new ArrayList<>(1);
    try {
      byte[] bytes = values.writeReadable(STATE, state, copy::add);
      lastBytes = bytes.length;
      report(differences(state, copy.get(0), bytes));
      return bytes;
    } catch (UnserializableException e) {
      report(e);
      throw e;
    } finally {
      isDue = false;
    }
  }

  private List<String> differences(Object state, Object copy, byte[] bytes) {
    try {
      Set<String> found = CopyComparison.differences(state, copy, changes);
      if (!found.isEmpty()) {
        // Ignore differences that also appear between two copies. They come from objects whose
        // equals compares identity, and not from the serializer.
        Object second = values.read(STATE, bytes);
        found.removeAll(CopyComparison.differences(copy, second, new ChangesInPlace()));
      }
      return found.stream().limit(DIFFERENCES_SHOWN).toList();
    } catch (Throwable e) { // such as a StackOverflowError in the equals of a state with cycles
      UserCode.rethrowIfFatal(e);
      LOG.debug("'{}': the state cannot be compared with its copy", name, e);
      return List.of();
    } finally {
      changes.finishCheck();
    }
  }

  private void report(List<String> differences) {
    String now =
        differences.isEmpty()
            ? ""
            : "the state is not equal to the copy that its serializer reads back, so a member that"
                + " restores a snapshot may reply differently from the others. "
                + String.join(". ", differences);
    if (!now.isEmpty() && !now.equals(finding)) {
      LOG.warn("'{}': {}", name, now);
    }
    hasFailed = false;
    finding = now;
  }

  private void report(UnserializableException failure) {
    String error = String.valueOf(failure.getMessage());
    finding =
        StatusPhrases.UNWRITABLE
            + ", so the log will fill up. Send a command that removes the"
            + " value, or correct the serializer. The cause is that "
            + error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
    if (!hasFailed) {
      LOG.warn("'{}': {}", name, finding);
    }
    hasFailed = true;
  }
}
