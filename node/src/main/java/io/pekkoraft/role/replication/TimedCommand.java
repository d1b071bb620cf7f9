package io.pekkoraft.role.replication;

import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.role.CommandTimes;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;

/**
 * Follows one command at a time on its way through this leader, and tells how long that took. So it
 * costs the same however many there are.
 */
public final class TimedCommand {
  private final NodeContext node;
  private final Applying applying;
  private final Replication replication;

  /** Of the command's entry; 0 if none is followed. */
  private long index;

  private long appendedNanos;
  private long waitedNanos;
  private long durableNanos;
  private long replicatedNanos;
  private long committedNanos;
  private long appliedNanos;

  public TimedCommand(NodeContext node, Applying applying, Replication replication) {
    this.node = node;
    this.applying = applying;
    this.replication = replication;
  }

  public void appended(long entry, ClientRequest request) {
    if (index == 0) {
      index = entry;
      appendedNanos = node.monotonicNanos();
      waitedNanos = request.waitedNanos();
      durableNanos = 0;
      replicatedNanos = 0;
      committedNanos = 0;
      appliedNanos = 0;
    }
  }

  /** Looks how far it is. */
  public void proceed() {
    if (index == 0) {
      return;
    }
    long tookNanos = Math.max(1, node.monotonicNanos() - appendedNanos);
    if (durableNanos == 0 && node.durableIndex() >= index) {
      durableNanos = tookNanos;
    }
    if (committedNanos == 0 && node.state().commitIndex() >= index) {
      committedNanos = tookNanos;
    }
    if (replicatedNanos == 0 && (committedNanos > 0 || isReplicated())) {
      replicatedNanos = tookNanos;
    }
    if (appliedNanos == 0 && applying.appliedIndex() >= index) {
      appliedNanos = tookNanos;
    }
    if (durableNanos > 0 && appliedNanos > 0) {
      index = 0;
      node.observer()
          .commandTimed(
              new CommandTimes(
                  waitedNanos, durableNanos, replicatedNanos, committedNanos, appliedNanos));
    }
  }

  /** Whether at most the own disk is missing for a majority. */
  private boolean isReplicated() {
    return node.state()
        .configuration()
        .isMajority(voter -> voter.equals(node.self()) || replication.durableMatch(voter) >= index);
  }
}
