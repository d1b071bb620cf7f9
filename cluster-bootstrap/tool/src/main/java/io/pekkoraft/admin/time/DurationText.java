package io.pekkoraft.admin.time;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes durations such as {@code 500ms}: at most nine digits, and then a unit. */
public final class DurationText {
  private static final Pattern FORM = Pattern.compile("([0-9]{1,9})(ms|s|m|h|)");
  private static final Duration LONGEST = Duration.ofDays(36_500);

  private DurationText() {}

  /**
   * Returns the duration; empty if the text has another form or another unit.
   *
   * @param units the allowed ones among {@code ms}, {@code s}, {@code m} and {@code h}; an empty
   *     one allows a bare number of seconds
   * @throws IllegalArgumentException if the duration is too long; the user gets the message
   */
  public static Optional<Duration> parse(String text, String... units) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches() || !List.of(units).contains(parts.group(2))) {
      return Optional.empty();
    }
    ChronoUnit unit =
        switch (parts.group(2)) {
          case "ms" -> ChronoUnit.MILLIS;
          case "m" -> ChronoUnit.MINUTES;
          case "h" -> ChronoUnit.HOURS;
          default -> ChronoUnit.SECONDS;
        };
    Duration duration = Duration.of(Long.parseLong(parts.group(1)), unit);
    if (duration.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "a duration must be at most " + LONGEST.toDays() + " days");
    }
    return Optional.of(duration);
  }

  /** Writes a duration for the routes, in a unit for which nine digits are enough. */
  public static String format(Duration duration) {
    return duration.toDays() < 10
        ? duration.toMillis() + "ms"
        : duration.toDays() < 10_000 ? duration.toSeconds() + "s" : duration.toMinutes() + "m";
  }
}
