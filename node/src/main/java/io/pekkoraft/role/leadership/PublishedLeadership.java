package io.pekkoraft.role.leadership;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.role.replication.LeaderClock;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the leader's lease to other code in its process. The lease is published once an entry
 * of the current term is applied, and holds while no other leader can be elected. It is withdrawn
 * while the state is being restored. {@link LeadershipTransfer} ends it before the first message of
 * a transfer, because that message releases the voters from their promises.
 *
 * <p>The published {@link Leadership} holds from the time that {@link LeaseProof} proves, for one
 * election timeout shortened by the clock drift ({@code LeaderLease.durationNanos}).
 */
@SuppressWarnings("deprecation") // only this class may prolong and end a Leadership
public final class PublishedLeadership {
  private final NodeContext node;
  private final Applying applying;
  private final LeaderClock clock;
  private final boolean byTransfer;
  private final long earlierLeasesNanos;
  private final long electedNanos;
  private final LeaseProof proof;

  /** The index of the first entry in this leader's term. */
  private final long ownTermIndex;

  private @Nullable Leadership leadership;

  /**
   * The applied index before a rollback of the state. The lease stays withdrawn until the state
   * machine reaches this index again.
   */
  private long seenIndex;

  /**
   * @param byTransfer whether a leadership transfer triggered the election
   * @param earlierLeasesNanos how long a lease that an earlier leader granted to a process, such as
   *     the host of a singleton, may remain valid
   */
  public PublishedLeadership(
      NodeContext node,
      PeerCheck peers,
      Applying applying,
      LeaderStickiness stickiness,
      LeaderClock clock,
      boolean byTransfer,
      long earlierLeasesNanos) {
    this.node = node;
    this.applying = applying;
    this.clock = clock;
    this.byTransfer = byTransfer;
    this.earlierLeasesNanos = earlierLeasesNanos;
    this.electedNanos = node.monotonicNanos();
    this.ownTermIndex = node.state().log().lastIndex() + 1;
    this.proof = new LeaseProof(node, peers, stickiness, electedNanos);
  }

  /** See {@link LeaseProof#promised}. */
  public void promised(NodeId from, long sentNanos, long stickyNanos) {
    proof.promised(from, sentNanos, stickyNanos);
  }

  /**
   * Extends or publishes the lease. After an aborted leadership transfer, a majority must first
   * acknowledge a message that was sent after the abort, because voters that have not seen the
   * abort could still elect the transfer's target.
   */
  public void prove() {
    long provenNanos = proof.quorumProvenNanos();
    if (leadership != null) {
      leadership.acknowledged(provenNanos);
    } else if (clock.transferId() == PeerMessage.NO_TRANSFER
        && applying.appliedIndex() >= Math.max(ownTermIndex, seenIndex)
        && provenNanos - clock.namedNanos() > 0) {
      leadership =
          new Leadership(
              node.state().term(),
              electedNanos,
              byTransfer,
              earlierLeasesNanos,
              node.settings().leaseNanos(),
              provenNanos);
      node.leading(leadership);
    }
  }

  /**
   * Returns whether the lease is valid now. Reads the clock, because the process may have been
   * paused.
   */
  public boolean holds() {
    return leadership != null && leadership.holds(node.monotonicNanos());
  }

  /**
   * Returns how long a lease that this leader or an earlier one has granted to a process may remain
   * valid.
   */
  long leasesNanos() {
    boolean earlierOnesAreOver = node.monotonicNanos() - electedNanos >= earlierLeasesNanos;
    long own = node.settings().electionTimeoutNanos();
    return earlierOnesAreOver ? own : Math.max(own, earlierLeasesNanos);
  }

  /** Withdraws the lease before the state machine is rolled back. */
  public void suspendForRollback() {
    seenIndex = Math.max(seenIndex, applying.appliedIndex());
    end();
  }

  public void end() {
    if (leadership != null) {
      leadership.end();
      leadership = null;
      node.leading(null);
    }
  }
}
