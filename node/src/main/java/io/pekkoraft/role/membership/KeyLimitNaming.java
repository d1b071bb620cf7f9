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
 * Has the log name this leader's limit on idempotency keys. Members take the limit from the log and
 * never from their own settings, so they all refuse the same commands.
 *
 * <p>The first such entry waits until a quarter of the room is used, because no member can go back
 * to 0.3.0 after it. Witnesses have to understand it too, because they are sent all short entries.
 * Belongs to one leadership.
 */
public final class KeyLimitNaming {
  private static final int USED_PART = 4;

  private final NodeContext node;
  private final Replication replication;
  private final PeerLiveness liveness;
  private KeyRoom room = KeyRoom.UNUSED;
  private @Nullable InternalRequest asked;

  public KeyLimitNaming(NodeContext node, Replication replication, PeerLiveness liveness) {
    this.node = node;
    this.replication = replication;
    this.liveness = liveness;
  }

  /** Called only when all that earlier leaders have left is applied. */
  public void applied() {
    room = node.keyRoom();
  }

  /**
   * @return an entry to append; null if none is due
   */
  public @Nullable ClientRequest name() {
    long wanted = node.settings().keyLimitBytes();
    boolean isNeeded =
        room.isNamed()
            ? room.limitBytes() != wanted
            : room.usedBytes() >= Math.min(wanted, room.limitBytes()) / USED_PART;
    if (!isNeeded
        || (asked != null && !asked.isDone())
        || !node.state().configuration().members().stream().allMatch(this::understands)) {
      return null;
    }
    asked = new InternalRequest(new SessionRequest.LimitKeys(wanted));
    return asked;
  }

  private boolean understands(Member member) {
    return member.id().equals(node.self())
        ? node.understands(Feature.KEY_LIMIT)
        : node.isUnderstoodBy(member.id(), Feature.KEY_LIMIT) && (room.isNamed() || runs(member));
  }

  /** A member that is silent now may come back with an earlier version. */
  private boolean runs(Member member) {
    return liveness.answers(member.id()) && replication.version(member.id()) != 0;
  }
}
