package io.pekkoraft.testkit.compatibility;

import java.util.List;

/** Shows recorded values to people. These texts are never compared. */
interface ValueLines {
  int SHOWN_CHARS = 300;

  String text(RecordedValue value);

  /** Returns a line for each difference of two states, without repeating what they share. */
  default List<String> changes(RecordedValue before, RecordedValue now) {
    return before.equals(now) ? List.of() : List.of(excerpt(text(now), text(before)));
  }

  static String excerpt(String text) {
    return excerpt(text, "");
  }

  /** Shortens a long text to the part where it begins to differ from another one. */
  static String excerpt(String text, String other) {
    int at = 0;
    while (at < Math.min(text.length(), other.length()) && text.charAt(at) == other.charAt(at)) {
      at++;
    }
    int from = at < SHOWN_CHARS / 2 ? 0 : at - SHOWN_CHARS / 4;
    int to = Math.min(text.length(), from + SHOWN_CHARS);
    return (from > 0 ? "..." : "")
        + oneLine(text.substring(from, to))
        + (to < text.length() ? "..." : "");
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
