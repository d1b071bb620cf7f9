package io.pekkoraft.message;

import java.util.Map;
import org.apache.pekko.annotation.InternalApi;

/**
 * Detects duplicates of forwarded requests. The network may deliver a request twice, and this
 * member's role may have changed when the second copy arrives. The duplicate must not take effect
 * again. It must not be refused either, because the first copy may have taken effect.
 *
 * <p>Messages are reordered only over short distances, so it is enough to remember a sliding window
 * of recent request ids. There is one window for each sender and boot id. A request below the
 * window is dropped like a duplicate, and its caller learns at the deadline that the outcome is
 * unknown.
 */
@InternalApi
public final class DuplicateRequestFilter {
  /** The size of the window: how far a request id may lag behind the highest one seen. */
  static final int WINDOW = 16 * Bundles.MOST;

  /**
   * The default number of senders to remember. It exceeds the number of members in a typical group.
   */
  private static final int SENDERS = 64;

  private record Sender(Object peer, long bootId) {}

  private static final class Seen {
    final long[] bits = new long[WINDOW / Long.SIZE];
    long highest;
  }

  private final Map<Sender, Seen> senders;

  public DuplicateRequestFilter() {
    this(SENDERS);
  }

  /**
   * @param senders the total number of boot ids to remember, across all peers
   */
  public DuplicateRequestFilter(int senders) {
    this.senders = LeastRecentlyUsed.map(senders);
  }

  /**
   * @param peer identifies the sender, and is compared with {@code equals}
   * @return true if the request is new, and false if it is a duplicate or below the window
   */
  public boolean isFirst(Object peer, long bootId, long requestId) {
    Seen seen = senders.computeIfAbsent(new Sender(peer, bootId), unheard -> new Seen());
    if (requestId <= seen.highest - WINDOW) {
      return false;
    }
    long from = Math.max(seen.highest + 1, requestId - WINDOW + 1);
    for (long skipped = from; skipped <= requestId; skipped++) {
      seen.bits[word(skipped)] &= ~bit(skipped);
    }
    seen.highest = Math.max(seen.highest, requestId);
    boolean first = (seen.bits[word(requestId)] & bit(requestId)) == 0;
    seen.bits[word(requestId)] |= bit(requestId);
    return first;
  }

  private static int word(long requestId) {
    return (int) Math.floorMod(requestId, (long) WINDOW) / Long.SIZE;
  }

  private static long bit(long requestId) {
    return 1L << requestId;
  }
}
