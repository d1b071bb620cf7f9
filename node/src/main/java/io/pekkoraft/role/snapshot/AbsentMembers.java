package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.KeptLog;
import io.pekkoraft.role.context.NodeContext;

/**
 * Decides which log stays on disk for members that are away, so that they need not fetch a large
 * state. Every member keeps it, because any of them may lead when the absent one returns.
 *
 * <p>Only the journal knows how much of that log has fitted on the disk. So a leader tries to read
 * it, and falls back to a snapshot.
 */
public final class AbsentMembers {
  private final NodeContext node;
  private final StateSize size;

  /** All members have the committed log up to here. A restarted member begins with 0. */
  private long sharedIndex;

  /** The journal could not give this entry. */
  private long lackedIndex;

  AbsentMembers(NodeContext node, StateSize size) {
    this.node = node;
    this.size = size;
  }

  /** Notes that all members have the committed log up to this entry. */
  public void allHave(long index) {
    sharedIndex = Math.max(sharedIndex, index);
  }

  /** The highest index given to {@link #allHave}, or 0 if the state is small. */
  public long sharedIndex() {
    return size.isLarge() ? sharedIndex : 0;
  }

  /** Whether it is worth asking the journal for the log from this entry on. */
  public boolean mayHaveLogFrom(long index) {
    return size.isLarge() && index > lackedIndex;
  }

  /** Notes that the journal could not give this entry. */
  public void lacks(long index) {
    lackedIndex = Math.max(lackedIndex, index);
  }

  /** The last shared entry stays too, because an append names the term of its predecessor. */
  KeptLog keptLog() {
    return size.isLarge()
        ? new KeptLog(sharedIndex, node.settings().snapshots().keptLogBytes(), size.bytes())
        : KeptLog.NONE;
  }
}
