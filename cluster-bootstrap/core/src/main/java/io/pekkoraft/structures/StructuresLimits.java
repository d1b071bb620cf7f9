package io.pekkoraft.structures;

import java.nio.charset.StandardCharsets;

/**
 * The limits on sizes and numbers. They are constants, because members with different limits would
 * refuse different commands, and their states would diverge.
 */
final class StructuresLimits {
  /** The maximum UTF-8 length of a key (including its map's name), a lock name, or an owner. */
  static final int MAX_NAME_BYTES = 1024;

  static final int MAX_VALUE_BYTES = 1 << 20;

  /** The maximum number of conditions, and of changes, in one command. */
  static final int MAX_PARTS = 1000;

  /** The maximum size of all keys and values, including an overhead of 200 bytes per entry. */
  static final long MAX_BYTES = 256L << 20;

  /** The maximum number of changes in the history for watches. */
  static final int MAX_EVENTS = 10_000;

  static final long MAX_EVENT_BYTES = 16L << 20;

  /** The maximum total number of lock holders and waiters. */
  static final int MAX_CLAIMS = 100_000;

  /** The maximum number of entries or events in one answer. */
  static final int MAX_ITEMS = 1000;

  static final int MAX_ANSWER_BYTES = 4 << 20;

  /**
   * The maximum size of the values in the answer to an update whose conditions failed. Without a
   * limit, a huge answer could exhaust the heap of all members each time they replay the log. Only
   * version 1 of the state machine can reach this limit, and the answer is then shortened. A stored
   * log may have been applied without this limit, and its replay then gives a different answer. To
   * make such differences rare, the limit is as high as a small heap allows.
   */
  static final int MAX_UNMET_VALUE_BYTES = 16 << 20;

  /**
   * The maximum number of holders in the answer to a command, since version 2. It is low because
   * sessions store these answers.
   */
  static final int MAX_HOLDERS_NAMED = 10;

  private StructuresLimits() {}

  /**
   * @return the name
   * @throws IllegalArgumentException if the name is empty, too long, or has an unpaired surrogate
   */
  static String checkName(String what, String name) {
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    if (utf8.length < 1 || utf8.length > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "%s has 1 to %d bytes of UTF-8, not %d".formatted(what, MAX_NAME_BYTES, utf8.length));
    }
    return checkCharacters(what, name);
  }

  /** Rejects unpaired surrogates, which UTF-8 encoding would silently turn into question marks. */
  static String checkCharacters(String what, String text) {
    if (!text.equals(new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8))) {
      throw new IllegalArgumentException(what + " has half of a character");
    }
    return text;
  }
}
