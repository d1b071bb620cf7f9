package io.pekkoraft.replicated;

import io.pekkoraft.machine.ChangedByReaderException;
import io.pekkoraft.replicated.SerializedValues.UnserializableException;
import io.pekkoraft.values.FieldDigests;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices when serializing a state changes it, as a getter can that Jackson calls. Each member
 * serializes its state at other moments, so such a change is in no other member and in no replay.
 *
 * <p>The member then has to rebuild its state. It does not serialize the state again, because each
 * attempt would cost another replay of a log that only grows.
 */
final class SerializerWatch {
  private volatile @Nullable String refusal;
  private @Nullable ChangedByReaderException unreported;

  /**
   * Runs code that serializes the state.
   *
   * @param role names the state in the message
   * @throws UnserializableException also if this call or an earlier one has changed the state
   */
  byte[] write(String role, Object state, Supplier<byte[]> writing) {
    requireNoRefusal();
    FieldDigests before = new FieldDigests(state);
    try {
      return writing.get();
    } finally {
      refuseIfChanged(role, before.changedIn(state));
    }
  }

  private void refuseIfChanged(String role, List<String> fields) {
    if (!fields.isEmpty()) {
      String why =
          ("%s is changed by serializing it, in %s. A getter, equals or hashCode must only read."
                  + " Declare the fields of a cache transient, or mark the getter with @JsonIgnore")
              .formatted(role, String.join(", ", fields));
      unreported = new ChangedByReaderException(why);
      refusal = why;
      requireNoRefusal();
    }
  }

  private void requireNoRefusal() {
    String why = refusal;
    if (why != null) {
      throw new UnserializableException(why, null);
    }
  }

  /** Returns why the state is no longer serialized, or null if it still is. Thread-safe. */
  @Nullable String refusal() {
    return refusal;
  }

  /** Returns the change that the member has yet to undo, but only once. */
  @Nullable ChangedByReaderException takeChange() {
    ChangedByReaderException change = unreported;
    unreported = null;
    return change;
  }
}
