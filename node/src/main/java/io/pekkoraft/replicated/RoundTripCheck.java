package io.pekkoraft.replicated;

import io.pekkoraft.callback.UserCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serializes the state for a snapshot, and warns once if it does not come back equal. That is no
 * error, because the difference may be harmless, and a member without snapshots fills its log. The
 * empty state needs no such check, because all members begin with a copy of it.
 */
final class RoundTripCheck {
  private static final Logger LOG = LoggerFactory.getLogger(Replicated.class);
  private static final String STATE = "the state";

  private final String name;
  private final SerializedValues values;

  /** False after the first difference: it was reported, or {@code equals} is of no use. */
  private boolean compares = true;

  RoundTripCheck(String name, SerializedValues values) {
    this.name = name;
    this.values = values;
  }

  /** As {@link SerializedValues#writeReadable}. */
  byte[] write(Object state) {
    return values.writeReadable(
        STATE,
        state,
        copy -> {
          compare(state, copy);
          return true;
        });
  }

  private void compare(Object state, Object copy) {
    if (!compares || areEqual(state, copy)) {
      return;
    }
    compares = false;
    // If two copies differ as well, the state has a part that is compared by identity.
    if (areEqual(copy, values.read(STATE, values.write(STATE, copy)))) {
      LOG.warn(
          "'{}': the state {} is not equal to the copy that its serializer reads back, so a member"
              + " that restores a snapshot may behave differently from the others. Look for a"
              + " field that is left out, or that comes back with another type, such as a Long as"
              + " an Integer or a Set as a List.",
          name,
          state.getClass().getName());
    }
  }

  private static boolean areEqual(Object one, Object other) {
    try {
      return one.equals(other);
    } catch (Throwable e) { // such as a StackOverflowError in a state with cycles
      UserCode.rethrowIfFatal(e);
      return false;
    }
  }
}
