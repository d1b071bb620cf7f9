package io.pekkoraft.testkit.safety;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the acknowledgements that followers send to their leaders (invariants I13 and I14). A
 * leader's {@link FlushNotice} is checked in the same way, because it says how much of the leader's
 * own log is on disk.
 */
public final class AcknowledgementSafety<M> {
  /** The number of appends remembered per follower, which is far more than can be in flight. */
  static final int REMEMBERED = 16_384;

  private static final String WITHIN_REQUEST =
      "I14 an acknowledgement goes no further than its request";

  /** The fields of an append that its reply repeats. */
  public record AppendId(long term, long sentNanos, long previousIndex) {
    public static AppendId of(AppendEntries append) {
      return new AppendId(append.term(), append.sentNanos(), append.slice().previous().index());
    }

    public static AppendId of(AppendReply reply) {
      return new AppendId(reply.term(), reply.sentNanos(), reply.previousIndex());
    }

    /** Send times come from the leader's clock, so they are comparable only within a term. */
    private boolean isSentAfter(AppendId other) {
      return term == other.term ? sentNanos - other.sentNanos > 0 : term > other.term;
    }
  }

  private record Offer(NodeId leader, long lastIndex) {}

  /** The most recent appends that were sent to one follower, in the order of recording. */
  private static final class Offers {
    final Map<AppendId, Offer> byId = new LinkedHashMap<>();

    /**
     * Of the appends that were evicted from {@link #byId}, the one with the latest send time. Null
     * if none was evicted.
     */
    @Nullable AppendId lastForgotten;

    boolean mayHaveForgotten(AppendId append) {
      return lastForgotten != null && !append.isSentAfter(lastForgotten);
    }
  }

  private final Violations<M> violations;
  private final Map<M, Offers> offers = new HashMap<>();

  public AcknowledgementSafety(Violations<M> violations) {
    this.violations = violations;
  }

  /** Whether a message tells how much of the leader's log the sender has on disk. */
  public static boolean acknowledges(PeerMessage message) {
    return acknowledgedIndex(message) > 0
        || (message instanceof AppendReply reply && reply.success());
  }

  /** The index up to which a message acknowledges the leader's log; 0 if it does not. */
  public static long acknowledgedIndex(PeerMessage message) {
    if (message instanceof AppendReply reply) {
      return reply.success() ? reply.index() : 0;
    } else if (message instanceof HeartbeatReply reply) {
      return reply.matchIndex();
    } else if (message instanceof FlushNotice notice) {
      return notice.index();
    }
    return message instanceof InstallSnapshotReply reply && reply.done()
        ? reply.snapshotIndex()
        : 0;
  }

  /**
   * Checks a message that a follower sends.
   *
   * @param durable the follower's durable term and vote
   * @param disk the follower's durable log
   * @param leaders the leader's log in the message's term
   */
  public void leaves(
      M follower, PeerMessage message, HardState durable, LogView disk, LogView leaders) {
    if (!acknowledges(message)) {
      return;
    }
    long index = acknowledgedIndex(message);
    Long own = disk.hash(index);
    if (!disk.holds(index) || durable.term() < message.term()) {
      violations.report(
          follower,
          "I13 what is acknowledged is durable",
          "sends "
              + message
              + ", and its disk has "
              + durable
              + (disk.holds(index) ? "" : " and lacks entry " + index));
    } else if (own != null && leaders.differs(index, own)) {
      violations.report(
          follower,
          "I13 what is acknowledged is the leader's",
          "sends " + message + ", and has another entry there");
    }
  }

  /** Records an append to a follower, with the index of its last entry. */
  public void offered(M follower, NodeId leader, AppendId append, long lastIndex) {
    Offers own = offersOf(follower);
    own.byId.merge(
        append,
        new Offer(leader, lastIndex),
        (one, other) -> one.lastIndex() >= other.lastIndex() ? one : other);
    if (own.byId.size() > REMEMBERED) {
      AppendId oldest = own.byId.keySet().iterator().next();
      own.byId.remove(oldest);
      if (!own.mayHaveForgotten(oldest)) {
        own.lastForgotten = oldest;
      }
    }
  }

  /**
   * Checks that a reply acknowledges no entry beyond the end of the append that it answers. The
   * check is skipped if that append is not remembered.
   */
  public void accepted(M follower, AppendId append, long index) {
    Offer offer = offersOf(follower).byId.get(append);
    if (offer != null && index > offer.lastIndex()) {
      violations.report(
          follower,
          WITHIN_REQUEST,
          "acknowledges entry " + index + " of an append that ends with " + offer.lastIndex());
    }
  }

  /**
   * Checks that this leader really sent the append that a reply answers. Use this check only if
   * every append is passed to {@link #offered}.
   */
  public void requireOffered(M follower, NodeId leader, AppendId append) {
    Offers own = offersOf(follower);
    Offer offer = own.byId.get(append);
    if (offer == null ? !own.mayHaveForgotten(append) : !offer.leader().equals(leader)) {
      violations.report(
          follower, WITHIN_REQUEST, "answers " + append + ", which " + leader + " has not sent");
    }
  }

  /**
   * Forgets the appends that were sent to a member. Call this when the member restarts, because its
   * new process has received none of them.
   */
  public void forgetAppends(M follower) {
    offers.remove(follower);
  }

  private Offers offersOf(M follower) {
    return offers.computeIfAbsent(follower, absent -> new Offers());
  }
}
