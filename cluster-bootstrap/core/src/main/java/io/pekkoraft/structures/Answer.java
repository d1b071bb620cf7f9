package io.pekkoraft.structures;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The reply of {@link Structures} to a {@link Command} or a {@link Query}.
 *
 * @param numbers depends on the request. For an update, there is one number per change: the new
 *     value if the change adds to a counter, and otherwise 1 if the key existed and 0 if not. For a
 *     lock, the numbers are the fencing token, the session and the number of waiters. For a page of
 *     entries or events, the first number is 1 if more pages follow, and the second is the last
 *     revision that the page covers
 * @param items depends on the request: the entries read, the entries whose conditions a failed
 *     update tested, the events (changes of keys) that a watch reads, or the holders of a lock
 * @param reason the human-readable reason for a rejection
 */
@InternalApi
public record Answer(Status status, List<Long> numbers, List<Item> items, String reason) {

  public enum Status {
    DONE,
    /** A condition failed, and nothing was changed. */
    NOT_MET,
    /** The requester holds a permit of the lock or semaphore. */
    HELD,
    /** The requester waits in the queue for a permit. */
    QUEUED,
    /** The requester holds no permit and is not in the queue. */
    FREE,
    /** Events after the requested revision have been discarded. */
    FORGOTTEN,
    /** The request is invalid or exceeds a limit, and nothing was changed. */
    REFUSED
  }

  /**
   * A key with its value and revision. For the holder of a lock, {@code key} is the owner and
   * {@code revision} is the fencing token.
   *
   * @param value null if the key is absent
   */
  @SuppressWarnings("ArrayRecordComponent") // these records are never compared
  public record Item(String key, byte @Nullable [] value, long revision) {}

  static Answer refused(String reason) {
    return new Answer(Status.REFUSED, List.of(), List.of(), reason);
  }

  public static Answer of(Status status, Long... numbers) {
    return new Answer(status, List.of(numbers), List.of(), "");
  }
}
