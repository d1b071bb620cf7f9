package io.pekkoraft.role.membership;

import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.role.context.NodeContext;
import org.jspecify.annotations.Nullable;

/**
 * Writes this leader's size limit for the table of idempotency keys to the log. Members take the
 * limit from the log and never from their own settings, so they all refuse the same commands.
 *
 * <p>The first such entry is written when the key table is a quarter full, so a group that uses few
 * keys or none needs no entry. An instance lasts for one term.
 */
public final class KeyLimitRecorder {
  private static final int USED_PART = 4;

  private final NodeContext node;
  private KeyRoom room = KeyRoom.UNUSED;
  private @Nullable InternalRequest pending;

  public KeyLimitRecorder(NodeContext node) {
    this.node = node;
  }

  /**
   * Reads the key table's current size and limit. Called only after all entries of earlier terms
   * have been applied.
   */
  public void applied() {
    room = node.keyRoom();
  }

  /** Returns the request that writes the limit, or null if none is due. */
  public @Nullable ClientRequest name() {
    long wanted = node.settings().keyLimitBytes();
    boolean isNeeded =
        room.isNamed()
            ? room.limitBytes() != wanted
            : room.usedBytes() >= Math.min(wanted, room.limitBytes()) / USED_PART;
    if (!isNeeded || (pending != null && !pending.isDone())) {
      return null;
    }
    pending = new InternalRequest(new SessionRequest.LimitKeys(wanted));
    return pending;
  }
}
