package io.pekkoraft.role.membership;

import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.Member;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.Replication;
import org.jspecify.annotations.Nullable;

/**
 * Writes this leader's size limit for the table of idempotency keys to the log. Members take the
 * limit from the log and never from their own settings, so they all refuse the same commands.
 *
 * <p>Release 0.3.0 cannot read an entry with a limit, so writing one rules out a downgrade. The
 * first such entry is therefore postponed until the key table is a quarter full. The entry is
 * written only if all members, including witnesses, support it. An instance lasts for one term.
 */
public final class KeyLimitRecorder {
  private static final int USED_PART = 4;

  private final NodeContext node;
  private final Replication replication;
  private final PeerLiveness liveness;
  private KeyRoom room = KeyRoom.UNUSED;
  private @Nullable InternalRequest pending;

  public KeyLimitRecorder(NodeContext node, Replication replication, PeerLiveness liveness) {
    this.node = node;
    this.replication = replication;
    this.liveness = liveness;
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
    if (!isNeeded
        || (pending != null && !pending.isDone())
        || !node.state().configuration().members().stream().allMatch(this::understands)) {
      return null;
    }
    pending = new InternalRequest(new SessionRequest.LimitKeys(wanted));
    return pending;
  }

  private boolean understands(Member member) {
    return member.id().equals(node.self())
        ? node.understands(Feature.KEY_LIMIT)
        : node.isUnderstoodBy(member.id(), Feature.KEY_LIMIT) && (room.isNamed() || runs(member));
  }

  /**
   * Returns whether the member replies and has reported its version. A silent member's support for
   * the entry does not count, because it may return with an older release.
   */
  private boolean runs(Member member) {
    return liveness.answers(member.id()) && replication.version(member.id()) != 0;
  }
}
