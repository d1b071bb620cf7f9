package io.pekkoraft.values;

import java.util.IdentityHashMap;

/**
 * Detects whether handlers change a part of the state in place. Some differences between the state
 * and its deserialized copy matter only if a handler makes such a change. For example, a {@code
 * TreeMap} that is read back as a {@code LinkedHashMap} has the right order until a key is added to
 * it.
 */
public final class ChangesInPlace {
  private record Seen(int content, boolean hasChanged) {}

  private IdentityHashMap<Object, Seen> before = new IdentityHashMap<>();
  private IdentityHashMap<Object, Seen> now = new IdentityHashMap<>();
  private boolean isStateReplaced;

  public void stateIsReplaced() {
    isStateReplaced = true;
  }

  /** Whether no handler has returned a new state yet, so that all changes were made in place. */
  boolean areAllInPlace() {
    return !isStateReplaced;
  }

  /**
   * Returns whether the content of {@code part} has changed since an earlier check.
   *
   * @param content a hash of the current content of {@code part}
   */
  boolean hasChanged(Object part, int content) {
    Seen last = before.get(part);
    boolean hasChanged = last != null && (last.hasChanged() || last.content() != content);
    now.put(part, new Seen(content, hasChanged));
    return hasChanged;
  }

  void finishCheck() {
    before = now;
    now = new IdentityHashMap<>();
  }
}
