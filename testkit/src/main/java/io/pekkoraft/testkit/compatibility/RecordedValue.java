package io.pekkoraft.testkit.compatibility;

import java.util.Base64;

/**
 * A command, a reply or a state.
 *
 * @param text shows the value to people, and is never compared
 * @param base64 the serialized value
 */
record RecordedValue(String text, String base64) {

  static RecordedValue of(String text, byte[] bytes) {
    return new RecordedValue(oneLine(text).strip(), Base64.getEncoder().encodeToString(bytes));
  }

  byte[] bytes() {
    return Base64.getDecoder().decode(base64);
  }

  boolean hasBytesOf(RecordedValue other) {
    return base64.equals(other.base64);
  }

  /** Escapes line breaks, other control characters and unpaired surrogates. */
  static String oneLine(String text) {
    StringBuilder line = new StringBuilder();
    text.codePoints()
        .forEach(c -> {
          if (Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE) {
            line.append("\\u%04x".formatted(c));
          } else {
            line.appendCodePoint(c);
          }
        });
    return line.toString();
  }
}
