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
 * The lease of a leader that others in its process may see: there once an entry of its term is
 * applied, and as long as nobody else may be elected; not while the state is being restored.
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

  /** Where the first entry of this leader's term will be. */
  private final long ownTermIndex;

  private @Nullable Leadership leadership;

  /** Others may have seen the state of this entry: none before it is shown again. */
  private long seenIndex;

  /**
   * @param byTransfer elected by a leadership transfer
   * @param earlierLeasesNanos how long leases may last that rest on leaders before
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

  /** {@link LeaseProof#promised}. */
  public void promised(NodeId from, long sentNanos, long stickyNanos) {
    proof.promised(from, sentNanos, stickyNanos);
  }

  /**
   * Every answer may prove the leadership a little longer. It is published only when a majority has
   * answered something newer than any message that named a transfer: a voter that has not may still
   * help that transfer's target into office.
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
   * Whether nobody else can lead now: asked of the clock, for this process may have stood still.
   */
  public boolean holds() {
    return leadership != null && leadership.holds(node.monotonicNanos());
  }

  /** How long leases may last, from now on, that rest on this leader or on one before it. */
  long leasesNanos() {
    boolean earlierOnesAreOver = node.monotonicNanos() - electedNanos >= earlierLeasesNanos;
    long own = node.settings().electionTimeoutNanos();
    return earlierOnesAreOver ? own : Math.max(own, earlierLeasesNanos);
  }

  /** To be called before the state machine goes back: it will be applying once more. */
  public void stateGoesBack() {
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
