package io.pekkoraft.coordination;

import java.nio.charset.StandardCharsets;
import org.apache.pekko.annotation.InternalApi;

/**
 * Limits and input validation for the names of singletons and leases, for the owners of leases, and
 * for lease durations. A <em>session</em> is one run of a process that may hold singletons and
 * leases.
 */
@InternalApi
public final class CoordinationLimits {
  public static final int MAX_NAME_CHARACTERS = 255;

  /** The maximum length of a lease's owner, in UTF-8 bytes. */
  public static final int MAX_OWNER_BYTES = 512;

  /** The maximum length of a session's address, in UTF-8 bytes. */
  public static final int MAX_SESSION_NAME_BYTES = 512;

  /** The maximum length of an actor path, in UTF-8 bytes. */
  public static final int MAX_PATH_BYTES = 1024;

  public static final int MAX_TABLE_NAMES = 10_000;

  /**
   * The maximum total number of singletons that one session offers to host, singletons that it
   * watches, and leases that it requests.
   */
  public static final int MAX_SESSION_NAMES = 1000;

  /**
   * The approximate size limit of a session's {@link Wishes}, so that the {@link Ping} that carries
   * them fits into an Artery frame.
   */
  public static final int MAX_WISHES_BYTES = 160 * 1024;

  /**
   * The shortest time to live. A shorter one could round to zero when the margin for clock drift is
   * subtracted.
   */
  public static final long MIN_TIME_TO_LIVE_NANOS = 1_000_000;

  /** The longest time to live of a lease: a day. */
  public static final long MAX_TIME_TO_LIVE_NANOS = 86_400_000_000_000L;

  /**
   * The greatest timestamp that may be used as a fencing token; it lies in the year 2112. This
   * leaves 2^52 further tokens below 2^53, the limit of exact integers in JSON and JavaScript.
   */
  public static final long MAX_TIME_OF_DAY_MICROS = 1L << 52;

  /** The replacement character that decoders produce for invalid UTF-8. */
  static final char NOT_UTF_8 = '\uFFFD';

  private CoordinationLimits() {}

  /** Returns true for 1 to 255 printable ASCII characters without spaces. */
  public static boolean isName(String name) {
    if (name.isEmpty() || name.length() > MAX_NAME_CHARACTERS) {
      return false;
    }
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c <= ' ' || c > '~') {
        return false;
      }
    }
    return true;
  }

  /**
   * @return {@code name}
   * @throws IllegalArgumentException if {@link #isName} returns false
   */
  public static String checkName(String name) {
    if (!isName(name)) {
      throw new IllegalArgumentException(
          "a name has 1 to "
              + MAX_NAME_CHARACTERS
              + " characters from '!' to '~', but got '"
              + name
              + "'; escape any other characters");
    }
    return name;
  }

  /**
   * @return {@code owner}
   * @throws IllegalArgumentException if the owner is too long or contains the replacement character
   */
  public static String checkOwner(String owner) {
    int bytes = owner.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_OWNER_BYTES || owner.indexOf(NOT_UTF_8) >= 0) {
      throw new IllegalArgumentException(
          "an owner must be valid UTF-8 of at most "
              + MAX_OWNER_BYTES
              + " bytes; its length is "
              + bytes);
    }
    return owner;
  }

  /**
   * @return {@code nanos}
   * @throws IllegalArgumentException if it is too short or too long
   */
  public static long checkTimeToLive(long nanos) {
    if (nanos < MIN_TIME_TO_LIVE_NANOS || nanos > MAX_TIME_TO_LIVE_NANOS) {
      throw new IllegalArgumentException(
          "the time to live of a lease is from 1 ms to a day, not " + nanos + " ns");
    }
    return nanos;
  }
}
