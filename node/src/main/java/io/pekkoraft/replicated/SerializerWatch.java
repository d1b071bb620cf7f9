package io.pekkoraft.replicated;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.machine.ChangedByReaderException;
import io.pekkoraft.replicated.SerializedValues.UnserializableException;
import io.pekkoraft.values.FieldDigests;
import io.pekkoraft.values.Remedies;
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
  private static final String STATE = "the state";

  private final SerializedValues values;
  private volatile @Nullable String refusal;
  private @Nullable ChangedByReaderException unreported;

  SerializerWatch(SerializedValues values) {
    this.values = values;
  }

  /**
   * Runs code that serializes the state.
   *
   * @throws UnserializableException also if this call or an earlier one has changed the state
   */
  byte[] write(Object state, Supplier<byte[]> writing) {
    requireNoRefusal();
    FieldDigests before = new FieldDigests(state);
    try {
      return writing.get();
    } finally {
      requireUnchanged(state, before);
    }
  }

  /**
   * An empty cache may be filled. A counter looks like one, but the next write changes it again.
   */
  private void requireUnchanged(Object state, FieldDigests before) {
    FieldDigests after = new FieldDigests(state);
    if (!after.extend(before)) {
      refuse(after.changesSince(before));
    } else if (!after.haveCachesOf(before)) {
      UserCode.run(() -> values.write(STATE, state), reportedByFirstWrite -> {});
      FieldDigests again = new FieldDigests(state);
      if (!again.extend(after)) {
        refuse(again.changesSince(after));
      }
    }
  }

  private void refuse(String fields) {
    String why =
        ("the state is changed by serializing it, in %s. A getter, equals or hashCode must only"
                + " read. Give a method that changes data a name without get or is. %s")
            .formatted(fields, Remedies.CACHE);
    unreported = new ChangedByReaderException(why);
    refusal = why;
    requireNoRefusal();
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
