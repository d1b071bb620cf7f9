package io.pekkoraft.message;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.ApiMayChange;

/**
 * Names the sender and the receiver of a message. It is checked before anything else in the message
 * is believed.
 *
 * <p>A <i>life</i> in the names of this package is a boot id: a random number that a member draws
 * each time it starts.
 *
 * @param group the group, with its incarnation
 * @param from the sender
 * @param fromIncarnation identity of the sender's data directory
 * @param fromLife the sender's boot id
 * @param to the receiver
 * @param toIncarnation the receiver's incarnation as the sender knows it
 * @param toLife the receiver's boot id as the sender knows it; {@link #UNKNOWN_LIFE} before it has
 *     heard from it
 * @param features what the sender understands ({@link Feature}), one bit each; also such that this
 *     version does not know
 */
@ApiMayChange
public record Header(
    GroupIdentity group,
    NodeId from,
    long fromIncarnation,
    long fromLife,
    NodeId to,
    long toIncarnation,
    long toLife,
    long features) {

  /** No boot id has this value. */
  public static final long UNKNOWN_LIFE = 0;

  /** Of a sender that understands all that this version does. */
  public Header(
      GroupIdentity group,
      NodeId from,
      long fromIncarnation,
      long fromLife,
      NodeId to,
      long toIncarnation,
      long toLife) {
    this(group, from, fromIncarnation, fromLife, to, toIncarnation, toLife, Feature.ALL);
  }
}
