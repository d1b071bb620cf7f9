package io.pekkoraft.cluster.address;

import io.pekkoraft.log.NodeId;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.jspecify.annotations.Nullable;

/**
 * The message with which a process identifies itself to another.
 *
 * @param cluster the sender's cluster name
 * @param node the sender's node id; null for a client
 * @param incarnation the identity of the sender's data directory; 0 for a client
 * @param bootId a random number that the sender chooses each time it starts
 * @param address the sender's address, as {@code pekko://system@host:port}
 * @param question true if the receiver should reply with its own introduction
 */
public record Introduction(
    String cluster,
    @Nullable NodeId node,
    long incarnation,
    long bootId,
    String address,
    boolean question)
    implements AddressActor.Command, DeadLetterSuppression {

  Introduction asking(boolean asks) {
    return new Introduction(cluster, node, incarnation, bootId, address, asks);
  }

  /** Whether both introductions come from the same process, without a restart in between. */
  boolean sameProcess(Introduction other) {
    return bootId == other.bootId && incarnation == other.incarnation;
  }
}
