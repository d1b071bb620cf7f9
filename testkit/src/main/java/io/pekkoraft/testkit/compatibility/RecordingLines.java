package io.pekkoraft.testkit.compatibility;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a recording line by line. It accepts any line endings, a byte order mark, blank lines and
 * comments.
 */
final class RecordingLines {

  /** The text is not a recording. */
  static final class DamagedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DamagedException(String message) {
      super(message);
    }
  }

  private final List<String> lines;
  private int next;

  RecordingLines(String text) {
    lines = text.replace("\uFEFF", "").lines().map(String::stripTrailing).toList();
  }

  boolean has(String pattern) {
    while (next < lines.size() && (lines.get(next).isEmpty() || lines.get(next).startsWith("#"))) {
      next++;
    }
    return next < lines.size() && matcher(pattern).matches();
  }

  Matcher take(String pattern) {
    if (has(pattern)) {
      Matcher line = matcher(pattern);
      next++;
      if (line.matches()) {
        return line;
      }
    }
    throw unexpected();
  }

  private Matcher matcher(String pattern) {
    return Pattern.compile(pattern, Pattern.DOTALL).matcher(lines.get(next));
  }

  /** Returns the number of the line that was taken last. */
  int number() {
    return next;
  }

  DamagedException unexpected() {
    if (next == lines.size()) {
      return new DamagedException("it ends too early");
    }
    String line = ValueLines.oneLine(lines.get(next));
    return new DamagedException(
        "line " + (next + 1) + " is unexpected: " + line.substring(0, Math.min(60, line.length())));
  }
}
