package io.pekkoraft.structures;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The reply of {@link Structures} to a {@link Command} or a {@link Query}.
 *
 * @param numbers depends on the request. An update returns one number per change: the new value of
 *     a counter, or 1 if the key existed. A lock returns the token, the session and the number of
 *     waiters. A page of entries or events returns 1 if more follow, and then the last revision
 *     covered
 * @param items depends on the request: the entries read, the entries that a failed update tested,
 *     the events, or the holders of a lock
 * @param reason the human-readable reason for a rejection
 */
@InternalApi
public record Answer(Status status, List<Long> numbers, List<Item> items, String reason) {

  public enum Status {
    DONE,
    /** A condition failed, and nothing was changed. */
    NOT_MET,
    /** A permit is held. */
    HELD,
    /** In the queue for a permit. */
    QUEUED,
    /** Neither held nor in the queue. */
    FREE,
    /** Events after the requested revision have been discarded. */
    FORGOTTEN,
    /** The request is invalid or exceeds a limit, and nothing was changed. */
    REFUSED
  }

  /**
   * A key at a revision, or the owner of a permit with its token.
   *
   * @param value null if the key is absent
   */
  @SuppressWarnings("ArrayRecordComponent") // handed over, not compared
  public record Item(String key, byte @Nullable [] value, long revision) {}

  static Answer refused(String reason) {
    return new Answer(Status.REFUSED, List.of(), List.of(), reason);
  }

  public static Answer of(Status status, Long... numbers) {
    return new Answer(status, List.of(numbers), List.of(), "");
  }
}
