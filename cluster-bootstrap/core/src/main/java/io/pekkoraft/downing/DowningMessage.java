package io.pekkoraft.downing;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A message between a Cluster node and the {@link Arbiter}, which grants node leases and expels
 * nodes. It may be lost, repeated, reordered or relayed.
 *
 * <p>Node leases do not reuse the messages of the protocol for singletons and named leases, because
 * an expulsion must be final. In that protocol, the leader grants a revoked lease again to the next
 * process that asks for it.
 */
public sealed interface DowningMessage {

  /** Returns the node that sends this {@link Report} or receives this {@link Verdict}. */
  ClusterNode node();

  /** The epoch of the coordination group, as the sender knows it. */
  long epoch();

  /**
   * The progress of a leaving node's <em>handoff</em>, in which it stops its entities so that they
   * can start elsewhere.
   */
  enum HandOff {
    /** None of the other cases applies, for example because the node is not leaving. */
    OPEN,
    /** The node's shutdown continues although some entities have not stopped. */
    OVERDUE,
    /** All entities have stopped in time, and no new entity can start. */
    COMPLETE
  }

  /**
   * A <em>removal margin</em>: how much longer a node that has left the Cluster may still be
   * working.
   */
  record Margin(ClusterNode node, long leftNanos) {}

  /**
   * A node's request for a lease, with its view of the Cluster.
   *
   * @param epoch the one epoch of the coordination group from which the node accepts leases; 0 if
   *     the node knows no epoch yet
   * @param sentNanos the send time on the node's clock
   * @param lacksLease true if the node has stopped its work, has been paused for a long time, or
   *     has never had a lease
   * @param hadOutage true if the node has lacked a lease for so long that a working leader would
   *     have expelled it. The flag stays set for a while after the next lease arrives
   * @param logDecides true if pekko-raft is the node's downing provider, and false while the node
   *     still uses another provider
   * @param hasFailedMember true if a Raft member in the node's process has failed
   * @param resigned the reason why the node has stopped its work for good, or null if it has not
   * @param members the UIDs of the Cluster members that the node knows
   * @param departed the Cluster members that were downed or removed, but are not yet known to be
   *     expelled
   * @param unreachable the Cluster members that this node itself cannot reach
   * @param hasStopped true if no entity or singleton is left on the node
   * @param lost the nodes that have been unreachable for {@code stop-after}
   * @param groups the Raft groups with a member in the node's process; empty while the node has a
   *     lease and reaches all Cluster members
   * @param margins the removal margins of the departed nodes that Pekko removed without downing
   *     them
   * @param strangers the Cluster members that the latest {@link Verdict} listed by UID as neither
   *     admitted nor expelled. The report adds their addresses
   * @param isMostlyPaused true if the node has lately been without a lease for most of the time,
   *     even if it has one now
   */
  record Report(
      ClusterNode node,
      long epoch,
      long sentNanos,
      boolean lacksLease,
      boolean hadOutage,
      boolean logDecides,
      boolean hasFailedMember,
      Expulsion.@Nullable Cause resigned,
      List<Long> members,
      List<ClusterNode> departed,
      List<ClusterNode> unreachable,
      boolean hasStopped,
      List<ClusterNode> lost,
      List<Majorities.Group> groups,
      HandOff handOff,
      List<Margin> margins,
      List<ClusterNode> strangers,
      boolean isMostlyPaused)
      implements DowningMessage {

    /**
     * Returns the UIDs of the sender, its Cluster members and the departed nodes. The sender must
     * be told if any of them is expelled. A UID may appear more than once.
     */
    Stream<Long> mentioned() {
      Stream<ClusterNode> further = Stream.concat(Stream.of(node), departed.stream());
      return Stream.concat(members.stream(), further.map(ClusterNode::uid));
    }
  }

  /**
   * The arbiter's answer to a report.
   *
   * @param epoch the epoch of the arbiter's group, never 0
   * @param echoNanos the start of the lease on the node's clock. It is the report's send time, or
   *     an earlier time if the leader's own lease has ended
   * @param leaseNanos how long the lease lasts from that time; 0 if it is refused
   * @param refusal the reason for refusing the lease, or empty
   * @param expelled the expelled nodes among those that the report mentions
   * @param isBarred true if the node is about to be expelled
   * @param holdsShards true if the node must start no shards, because the handoff of some node is
   *     overdue
   * @param handedOff the UIDs of those departed nodes whose handoff is complete
   * @param strangers the UIDs of those Cluster members that the arbiter has neither admitted nor
   *     expelled. The arbiter needs their addresses to expel them
   */
  record Verdict(
      ClusterNode node,
      long epoch,
      long echoNanos,
      long leaseNanos,
      String refusal,
      List<Expulsion> expelled,
      boolean isBarred,
      boolean holdsShards,
      List<Long> handedOff,
      List<Long> strangers)
      implements DowningMessage {}
}
