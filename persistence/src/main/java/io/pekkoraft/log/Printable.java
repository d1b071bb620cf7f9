package io.pekkoraft.log;

import java.util.regex.Pattern;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Escapes stored text, such as a persistence id, before it is printed. Otherwise the text could
 * forge a line of output or send control codes to a terminal.
 */
@InternalApi
public final class Printable {
  private static final Pattern CONTROLS =
      Pattern.compile("[\\p{Cc}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}&&[^\\t]]");

  private Printable() {}

  /**
   * Returns a value's text with its control characters escaped. The escapes are those of JSON, so a
   * value that is JSON stays valid. Tabs are not escaped, because they separate columns.
   */
  public static String of(@Nullable Object value) {
    return CONTROLS
        .matcher(String.valueOf(value))
        .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
  }
}
