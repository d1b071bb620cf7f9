package io.pekkoraft.log;

import java.util.regex.Pattern;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** Keeps stored text, such as a persistence id, from forging a line or controlling a terminal. */
@InternalApi
public final class Printable {
  private static final Pattern CONTROLS =
      Pattern.compile("[\\p{Cc}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}&&[^\\t]]");

  private Printable() {}

  /**
   * Returns a value's text with JSON escapes for its control characters, so that JSON stays valid.
   * Tabs remain, because they separate columns.
   */
  public static String of(@Nullable Object value) {
    return CONTROLS
        .matcher(String.valueOf(value))
        .replaceAll(found -> "\\\\u%04x".formatted((int) found.group().charAt(0)));
  }
}
