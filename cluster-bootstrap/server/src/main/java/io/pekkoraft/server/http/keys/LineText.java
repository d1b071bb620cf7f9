package io.pekkoraft.server.http.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;

/**
 * Escapes text for a line of output. {@code %}, {@code +} and control characters are
 * percent-encoded, because they would end the line or a field, or be misread as form encoding.
 */
final class LineText {
  private LineText() {}

  static String of(String text) {
    StringBuilder line = new StringBuilder(text.length());
    text.codePoints()
        .forEach(c -> {
          if (isEncoded(c)) {
            line.append(URLEncoder.encode(Character.toString(c), UTF_8));
          } else {
            line.appendCodePoint(c);
          }
        });
    return line.toString();
  }

  private static boolean isEncoded(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
      default -> c == '%' || c == '+';
    };
  }
}
