package io.pekkoraft.role.membership;

import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import org.jspecify.annotations.Nullable;

/**
 * Writes an entry with the group's epoch to the log. The replicated state needs the epoch to build
 * the ids of effects, and once the session table has refused a request (see {@code
 * ProtocolState.needsEpoch}). The first leader of an epoch writes the entry before any command (see
 * {@link #openingEntry}). A log that lacks it gets it when the state needs it. An instance lasts
 * for one term.
 */
public final class EpochRecorder {

  private final NodeContext node;
  private final Applying applying;

  /**
   * Whether the log has no entry of a leader of this epoch. It is then empty, or ends with the
   * entry that a restore or recovery wrote.
   */
  private final boolean opensEpoch;

  /** Effects before this index may already have run, so their ids must not change. */
  private long fromIndex;

  private boolean isNeeded;

  private @Nullable InternalRequest pending;

  public EpochRecorder(NodeContext node, Applying applying) {
    this.node = node;
    this.applying = applying;
    this.fromIndex = node.state().log().lastIndex() + 1;
    long lastTerm = node.state().log().last().term();
    this.opensEpoch = lastTerm % GroupIdentity.TERMS == 0;
  }

  /**
   * Returns the payload of the epoch entry that opens this term, or null if no such entry is due.
   * Log indexes repeat in a group that was restored, recovered or formed again, so the id of every
   * effect must include the epoch. A later leader could not add the epoch to an id, because the
   * effect may already have run. The library's own groups need no such entry, because they have no
   * effects.
   */
  public byte @Nullable [] openingEntry() {
    boolean isDue = opensEpoch && node.settings().policy() == GroupPolicy.APPLICATION;
    return isDue
        ? SessionEntry.toPayload(
            new SessionRequest.NameEpoch(fromIndex, epoch()).toBytes(), SessionEntry.UNKNOWN)
        : null;
  }

  /**
   * Notes whether the state needs the epoch. Called only after all entries of earlier terms have
   * been applied.
   */
  public void applied(NodeCommand.Applied applied) {
    isNeeded = applied.needsEpoch() && applied.epoch() != epoch();
  }

  /** Returns the request that writes the epoch, or null if none is due. */
  public @Nullable ClientRequest name() {
    if (!isNeeded || isUnderWay()) {
      return null;
    }
    pending = new InternalRequest(new SessionRequest.NameEpoch(fromIndex, epoch()));
    return pending;
  }

  /**
   * Returns whether effects may run now. Effects wait while the epoch is about to be written,
   * because the epoch entry changes their ids. Once this method returns true, the ids stay fixed
   * for all entries that the state machine has received so far.
   */
  public boolean releasesEffects() {
    if (isUnderWay() || isNeeded) {
      return false;
    }
    fromIndex = Math.max(fromIndex, applying.handedIndex() + 1);
    return true;
  }

  private long epoch() {
    return node.identity().group().incarnation();
  }

  private boolean isUnderWay() {
    return pending != null && !pending.isDone();
  }
}
