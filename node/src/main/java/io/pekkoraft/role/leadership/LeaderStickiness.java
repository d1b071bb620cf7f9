package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.state.RaftEvent;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * Determines how long this member refuses votes after a message from a leader. The time is its own
 * election timeout, or the leader's if that is longer. The two can differ during a rolling change
 * of the settings.
 *
 * <p>In its replies, the member promises the leader to refuse votes for that duration. Leases
 * depend on this promise, so it must survive a restart. The member therefore promises a duration
 * only after it has stored that duration on disk. It replaces the stored duration with a shorter
 * one only after all longer promises have expired.
 */
public final class LeaderStickiness {
  /**
   * Caps the timeout that a leader announces. A huge value would be stored on disk, and would keep
   * this member from voting even after a restart.
   */
  private static final long LONGEST_NANOS = Duration.ofMinutes(10).toNanos();

  private final NodeContext node;
  private final long ownNanos;
  private final Map<NodeId, Long> alarmed = new HashMap<>();
  private long currentNanos;
  private long sinceNanos;

  public LeaderStickiness(NodeContext node, long ownNanos) {
    this.node = node;
    this.ownNanos = ownNanos;
    this.currentNanos = ownNanos;
    this.sinceNanos = node.monotonicNanos();
  }

  /**
   * Records a message from a leader.
   *
   * @param electionTimeoutNanos the leader's election timeout, or 0 if the message has none
   */
  public void heard(NodeId leader, long electionTimeoutNanos) {
    boolean differs = electionTimeoutNanos != 0 && electionTimeoutNanos != ownNanos;
    if (differs && !Long.valueOf(electionTimeoutNanos).equals(alarmed.get(leader))) {
      alarmed.put(leader, electionTimeoutNanos);
      node.observer()
          .alarm(
              "pekko-raft.election-timeout is "
                  + electionTimeoutNanos / 1_000_000
                  + " ms at "
                  + leader
                  + " and "
                  + ownNanos / 1_000_000
                  + " ms here: set the same value on all members, and restart the changed ones;"
                  + " until then the longer timeout applies");
    }
    setDuration(
        electionTimeoutNanos == 0
            ? currentNanos
            : Math.max(ownNanos, Math.min(electionTimeoutNanos, LONGEST_NANOS)));
  }

  /**
   * Returns the leaders whose election timeout differs from this member's, each with its timeout.
   * An alarm has been raised for each of them.
   */
  public Map<NodeId, Long> reportedTimeouts() {
    return Collections.unmodifiableMap(alarmed);
  }

  /**
   * Refuses votes after a restart, because promises from before the restart still apply. Called
   * when the member has read its log.
   */
  public void recovered() {
    node.contact().refuseVotesAfterStart(Math.max(ownNanos, recordedNanos()));
  }

  /** Called while this member is the leader, so that its own timeout applies. */
  public void leads() {
    setDuration(ownNanos);
  }

  private void setDuration(long nanos) {
    long now = node.monotonicNanos();
    if (nanos != currentNanos) {
      currentNanos = nanos;
      sinceNanos = now;
    }
    long recorded = recordedNanos();
    boolean longerOnesAreOver = now - sinceNanos >= recorded;
    if (nanos > recorded || (nanos < recorded && longerOnesAreOver)) {
      node.record(new RaftEvent.StickinessPromised(nanos));
    }
  }

  /** Returns how long this member refuses votes after the leader's last message. */
  public long nanos() {
    return currentNanos;
  }

  /** Returns the longest duration that this run or an earlier one may have promised. */
  private long recordedNanos() {
    return node.state().hardState().holdOffNanos();
  }

  /** Returns the duration that may be promised in a reply that is sent now. */
  public long promisedNanos() {
    return Math.min(currentNanos, node.durableHardState().holdOffNanos());
  }

  /** Returns the duration that may be promised in a reply that waits for the pending writes. */
  public long promisedOnceDurableNanos() {
    return Math.min(currentNanos, recordedNanos());
  }
}
