package io.pekkoraft.message;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.InternalApi;

/**
 * Names the sender and the receiver of a message. The receiver checks the header before it trusts
 * anything else in the message.
 *
 * <p>In the identifiers of this package, <i>life</i> means a boot id: a random number that a member
 * draws each time it starts.
 *
 * @param group the group, with its incarnation
 * @param from the sender
 * @param fromIncarnation the identity of the sender's data directory
 * @param fromLife the sender's boot id
 * @param to the receiver
 * @param toIncarnation the receiver's incarnation, as the sender knows it
 * @param toLife the receiver's boot id as the sender knows it, or {@link #UNKNOWN_LIFE} if the
 *     sender has not heard from the receiver yet
 * @param features one bit for each {@link Feature} that the sender supports, including features
 *     that the receiver's release does not know. A received header may also have the bit {@link
 *     #OLDER_RELEASE}
 * @param timeOfDayMicros the sender's wall clock, or {@link #NO_TIME}. Only heartbeats and their
 *     replies have it, and only if the leader's state machine uses the time of day
 */
@InternalApi
public record Header(
    GroupIdentity group,
    NodeId from,
    long fromIncarnation,
    long fromLife,
    NodeId to,
    long toIncarnation,
    long toLife,
    long features,
    long timeOfDayMicros) {

  public static final long NO_TIME = 0;

  /** Stands for an unknown boot id. No real boot id has this value. */
  public static final long UNKNOWN_LIFE = 0;

  /**
   * The bit that the codec adds to the features of a sender which it recognizes as older than
   * 0.6.0. It is never sent.
   */
  public static final long OLDER_RELEASE = 1L << 63;

  /** Creates the header of a sender that supports all features of this version. */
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

  /** Creates a header without a time. */
  public Header(
      GroupIdentity group,
      NodeId from,
      long fromIncarnation,
      long fromLife,
      NodeId to,
      long toIncarnation,
      long toLife,
      long features) {
    this(group, from, fromIncarnation, fromLife, to, toIncarnation, toLife, features, NO_TIME);
  }

  /** Returns this header with a reading of the sender's wall clock. */
  public Header at(long micros) {
    return new Header(
        group,
        from,
        fromIncarnation,
        fromLife,
        to,
        toIncarnation,
        toLife,
        features,
        Math.max(1, micros));
  }

  /** Returns whether the sender runs a release beside which this one does not work. */
  public boolean isOfOlderRelease() {
    return (features & OLDER_RELEASE) != 0;
  }
}
