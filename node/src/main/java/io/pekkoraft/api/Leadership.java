package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.util.function.LongSupplier;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * One period in which this member is the leader. The period begins when the member has applied an
 * entry of its own term. Any thread can call {@link #holds} to learn whether the member is
 * certainly still the leader; the answer relies on the leader's lease (thesis 6.4.1).
 *
 * <pre>{@code
 * Leadership leadership = group.leadership();
 * if (leadership != null && leadership.holds(System.nanoTime())) {
 *   // No other member can be the leader of a later term at this instant.
 * }
 * }</pre>
 *
 * <p>An instance ends permanently when a leadership transfer begins. If the transfer is aborted, a
 * new instance begins in the same term, and only messages that are sent from then on can extend its
 * lease. An instance also ends when the member has to rebuild its state because a command was
 * {@linkplain RaftGroup#skip skipped}. A new instance begins when the state has caught up.
 *
 * <p>In a process with more than 32 groups, idle groups sleep by default: they suspend their
 * heartbeats, so the lease expires. The first call of {@link #holds} or {@link #quorumSentNanos} on
 * a member then wakes the group, and blocks for one round trip, but no longer than {@link
 * #leaseNanos}. From then on the group stays awake whenever that member leads. In a simulation or
 * on the thread that runs the members, that call cannot block, so it may report an expired lease.
 *
 * <p>All times are readings of this process's monotonic clock, which is {@link System#nanoTime} in
 * production.
 */
@StableApi
public final class Leadership {
  private final long term;
  private final long electedNanos;
  private final boolean byTransfer;
  private final long earlierLeasesNanos;
  private final long leaseNanos;
  private volatile long quorumSentNanos;
  private volatile boolean over;

  /**
   * If this object is a read-only view, the underlying instance that the member updates. Otherwise
   * null.
   */
  private final @Nullable Leadership own;

  private final LongSupplier beforeLeaseCheck;

  /**
   * Creates a leadership. An application gets its instances from {@link RaftGroup#leadership}.
   *
   * @param electedNanos the time at which this member was elected
   * @param byTransfer whether it was elected by a leadership transfer. After a transfer, the leases
   *     that the previous leader granted to processes may still be valid
   * @param earlierLeasesNanos how long leases that were granted under earlier leaders may last
   *     after a transfer
   * @param leaseNanos how long a majority's acknowledgement proves that this member is the leader,
   *     counted from the send time of the acknowledged message
   * @param quorumSentNanos the send time of the latest message that a majority acknowledged
   */
  @InternalApi
  public Leadership(
      long term,
      long electedNanos,
      boolean byTransfer,
      long earlierLeasesNanos,
      long leaseNanos,
      long quorumSentNanos) {
    this.term = term;
    this.electedNanos = electedNanos;
    this.byTransfer = byTransfer;
    this.earlierLeasesNanos = earlierLeasesNanos;
    this.leaseNanos = leaseNanos;
    this.quorumSentNanos = quorumSentNanos;
    own = null;
    beforeLeaseCheck = () -> 0;
  }

  private Leadership(Leadership own, LongSupplier beforeLeaseCheck) {
    term = own.term;
    electedNanos = own.electedNanos;
    byTransfer = own.byTransfer;
    earlierLeasesNanos = own.earlierLeasesNanos;
    leaseNanos = own.leaseNanos;
    this.own = own;
    this.beforeLeaseCheck = beforeLeaseCheck;
  }

  /** Returns a read-only view, through which the leadership cannot be extended or ended. */
  @InternalApi
  public Leadership shown() {
    return shown(() -> 0);
  }

  /**
   * Returns a read-only view that runs a task before each lease check. The task returns the number
   * of nanoseconds for which it blocked.
   */
  @InternalApi
  public Leadership shown(LongSupplier beforeLeaseCheck) {
    return new Leadership(this, beforeLeaseCheck);
  }

  public long term() {
    return term;
  }

  public long electedNanos() {
    return electedNanos;
  }

  /**
   * Returns whether this member was elected by a leadership transfer. In that case, leases granted
   * under the previous leader may outlast the election by up to one election timeout, or by {@link
   * #earlierLeasesNanos} if that is longer.
   */
  public boolean byTransfer() {
    return byTransfer;
  }

  /**
   * Returns how long leases that were granted under earlier leaders may remain valid after this
   * member's election. Those leaders may have had a longer election timeout than this member. The
   * value is 0 unless {@link #byTransfer} is true.
   */
  public long earlierLeasesNanos() {
    return earlierLeasesNanos;
  }

  /**
   * Returns the send time of the latest message that a majority acknowledged. The votes of the
   * election do not count as acknowledgements. With each acknowledgement, a voter promises to
   * refuse other candidates for some time. If that time is shorter than this leader's election
   * timeout, the send time is moved back by the difference, so that the lease does not outlast the
   * promise. This call may block, so read the clock after it.
   */
  public long quorumSentNanos() {
    long unused = beforeLeaseCheck.getAsLong();
    return own == null ? quorumSentNanos : own.quorumSentNanos;
  }

  /**
   * Returns how long the lease lasts after {@link #quorumSentNanos}. The allowance for clock drift
   * is already subtracted.
   */
  public long leaseNanos() {
    return leaseNanos;
  }

  /**
   * Returns true if it is certain that no other member has become the leader of a later term.
   *
   * @param nowNanos a reading of the clock, taken after the start of the operation that this check
   *     protects
   */
  public boolean holds(long nowNanos) {
    if (own != null) {
      return own.holds(nowNanos + beforeLeaseCheck.getAsLong());
    }
    return !over && nowNanos - quorumSentNanos < leaseNanos;
  }

  /**
   * Returns true once this member has lost the leadership, has begun to transfer it, or has begun
   * to rebuild its state after a skipped command.
   */
  public boolean isOver() {
    return own == null ? over : own.over;
  }

  /**
   * Records that a majority has acknowledged the message that was sent at {@code sentNanos}. It has
   * no effect on a view from {@link #shown}.
   */
  @InternalApi
  public void acknowledged(long sentNanos) {
    quorumSentNanos = sentNanos;
  }

  @Override
  public String toString() {
    return "Leadership[term=" + term + (isOver() ? ", over]" : "]");
  }

  /**
   * Ends this leadership. The member calls it before it does anything that allows another member to
   * be elected. It has no effect on a view from {@link #shown}.
   */
  @InternalApi
  public void end() {
    over = true;
  }
}
