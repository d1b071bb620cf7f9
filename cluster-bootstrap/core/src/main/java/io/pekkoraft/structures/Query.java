package io.pekkoraft.structures;

import org.apache.pekko.annotation.InternalApi;

/**
 * A read-only request to {@link Structures}.
 *
 * @param text a key, a key prefix, or the name of a lock; for {@code CHANGED}, {@link Prefixes}
 * @param after for {@code ENTRIES}, the key after which to begin; for {@code LOCK}, the owner whose
 *     status is requested; for {@code CHANGED}, a {@link Poller} or nothing
 * @param number for {@code EVENTS} and {@code CHANGED}, the revision after which to begin; for
 *     {@code LOCK}, the owner's session
 */
@InternalApi
public record Query(Kind kind, String text, String after, long number) {
  public enum Kind {
    /** One key. */
    ENTRY,
    /** A sorted page of the keys with a prefix. */
    ENTRIES,
    /** The changes to the keys with a prefix. */
    EVENTS,
    /** The holders of a lock, and the status of one owner. */
    LOCK,
    /** The index of the last log entry that changed a key or a lock. See {@link HeldPolls}. */
    CHANGED
  }
}
