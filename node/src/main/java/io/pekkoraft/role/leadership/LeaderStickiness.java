package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.state.RaftEvent;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * How long this member refuses votes after it has heard a leader: for its own election timeout, or
 * the leader's if that is longer. So while the members' settings differ, as in a rolling change,
 * the leader's setting counts until another member leads.
 *
 * <p>Leases rest on this promise, so it must survive a restart: only a time that is on disk is
 * promised. A shorter time is recorded only when all longer promises have expired.
 */
public final class LeaderStickiness {
  /**
   * No leader is waited for longer, whatever it says: it may be wrong, and this is kept on disk.
   */
  private static final long LONGEST_NANOS = Duration.ofMinutes(10).toNanos();

  private final NodeContext node;
  private final long ownNanos;
  private final Map<NodeId, Long> alarmed = new HashMap<>();
  private long presentNanos;
  private long sinceNanos;

  public LeaderStickiness(NodeContext node, long ownNanos) {
    this.node = node;
    this.ownNanos = ownNanos;
    this.presentNanos = ownNanos;
    this.sinceNanos = node.monotonicNanos();
  }

  /**
   * A leader speaks.
   *
   * @param electionTimeoutNanos its own; 0: it did not say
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
                  + " ms here: give all members the same, and restart those that have another;"
                  + " until then the longer one counts");
    }
    lasts(
        electionTimeoutNanos == 0
            ? presentNanos
            : Math.max(ownNanos, Math.min(electionTimeoutNanos, LONGEST_NANOS)));
  }

  /** For each leader, the differing election timeout about which an alarm was raised. */
  public Map<NodeId, Long> reportedTimeouts() {
    return Collections.unmodifiableMap(alarmed);
  }

  /** The journal is read: what earlier runs have promised binds this one too. */
  public void recovered() {
    node.contact().owes(Math.max(ownNanos, recordedNanos()));
  }

  /** This member leads, and sticks to itself. */
  public void leads() {
    lasts(ownNanos);
  }

  private void lasts(long nanos) {
    long now = node.monotonicNanos();
    if (nanos != presentNanos) {
      presentNanos = nanos;
      sinceNanos = now;
    }
    long recorded = recordedNanos();
    boolean longerOnesAreOver = now - sinceNanos >= recorded;
    if (nanos > recorded || (nanos < recorded && longerOnesAreOver)) {
      node.record(new RaftEvent.StickinessPromised(nanos));
    }
  }

  /** How long this member sticks to the leader after its last message. */
  public long nanos() {
    return presentNanos;
  }

  /** What this or an earlier run may have promised, as far as this node knows. */
  private long recordedNanos() {
    return node.state().hardState().holdOffNanos();
  }

  /** What may be promised in an answer that leaves now. */
  public long promisedNanos() {
    return Math.min(presentNanos, node.durableHardState().holdOffNanos());
  }

  /** What may be said in an answer that leaves when all that is recorded so far is on disk. */
  public long promisedOnceDurableNanos() {
    return Math.min(presentNanos, recordedNanos());
  }
}
