package io.pekkoraft.testkit.engine;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The database of a state machine that persists its own state. The database is separate from the
 * disk with the member's log, so it may be ahead of that log or behind it.
 */
public final class SimulatedDatabase {
  private static final int KEPT = 4;

  /** One commit: the serialized state, and the encoded log position that the state has reached. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Committed(byte[] state, byte[] place) {}

  private final Deque<Committed> newestFirst = new ArrayDeque<>();
  private boolean older;

  /**
   * Returns whether {@link #lose} has discarded commits, and nothing has been committed since then.
   */
  boolean isOlder() {
    return older;
  }

  public @Nullable Committed newest() {
    return newestFirst.peekFirst();
  }

  void commit(byte[] state, byte[] place) {
    older = false;
    newestFirst.addFirst(new Committed(state, place));
    if (newestFirst.size() > KEPT) {
      newestFirst.removeLast();
    }
  }

  /** Discards up to this many of the newest commits, as if an older copy had been restored. */
  public void lose(int commits) {
    older = true;
    for (int i = 0; i < commits && !newestFirst.isEmpty(); i++) {
      newestFirst.removeFirst();
    }
  }
}
