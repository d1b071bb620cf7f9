package io.pekkoraft.role.replication;

import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.CommandTimes;
import io.pekkoraft.role.context.NodeContext;

/**
 * Measures the time that a command spends in each stage on the leader. It samples one command at a
 * time, so the cost does not grow with the load.
 */
public final class TimedCommand {
  private final NodeContext node;
  private final Applying applying;
  private final Replication replication;

  /** The index of the sampled command, or 0 if there is none. */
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

  /**
   * Records the stages that the command has reached, and reports all its times once it has reached
   * the last stage.
   */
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

  /** Returns whether enough followers have the entry to form a majority with the leader. */
  private boolean isReplicated() {
    return node.state()
        .configuration()
        .isMajority(voter -> voter.equals(node.self()) || replication.durableMatch(voter) >= index);
  }
}
