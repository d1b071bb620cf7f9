package io.pekkoraft.structures;

import java.nio.charset.StandardCharsets;

/**
 * The limits on sizes and numbers. They are constants, because members with different limits would
 * refuse different commands, and their states would diverge.
 */
final class StructuresLimits {
  /** UTF-8 bytes of a key with the name of its map, of a lock's name, and of an owner. */
  static final int MAX_NAME_BYTES = 1024;

  static final int MAX_VALUE_BYTES = 1 << 20;

  /** Conditions of a command, and changes. */
  static final int MAX_PARTS = 1000;

  /** All keys with their values, and some 200 bytes for each. */
  static final long MAX_BYTES = 256L << 20;

  /** Changes that are remembered for those who watch, and their bytes. */
  static final int MAX_EVENTS = 10_000;

  static final long MAX_EVENT_BYTES = 16L << 20;

  /** Who holds permits or waits for them. */
  static final int MAX_CLAIMS = 100_000;

  /** Entries or events of an answer, and about how many bytes. */
  static final int MAX_ITEMS = 1000;

  static final int MAX_ANSWER_BYTES = 4 << 20;

  /**
   * Values in the answer to a failed step. Only version 1 gets this far. Its first release had no
   * limit, and members compare their answers, so the limit is as high as a small heap allows.
   */
  static final int MAX_UNMET_VALUE_BYTES = 16 << 20;

  /** Holders that the answer to a command names, from version 2 on. Sessions keep such answers. */
  static final int MAX_HOLDERS_NAMED = 10;

  private StructuresLimits() {}

  /**
   * @return the name
   * @throws IllegalArgumentException if it is empty, too long, or has half of a character
   */
  static String checkName(String what, String name) {
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    if (utf8.length < 1 || utf8.length > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "%s has 1 to %d bytes of UTF-8, not %d".formatted(what, MAX_NAME_BYTES, utf8.length));
    }
    return checkCharacters(what, name);
  }

  /** Half of a character would be written as a question mark, which is another text. */
  static String checkCharacters(String what, String text) {
    if (!text.equals(new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8))) {
      throw new IllegalArgumentException(what + " has half of a character");
    }
    return text;
  }
}
