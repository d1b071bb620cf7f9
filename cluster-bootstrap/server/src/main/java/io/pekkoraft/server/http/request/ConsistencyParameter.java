package io.pekkoraft.server.http.request;

import io.pekkoraft.admin.time.DurationText;
import io.pekkoraft.api.ReadConsistency;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses {@code GET /kv/KEY?consistency=}, the only parameter that may follow a key. */
public final class ConsistencyParameter {
  private static final String NAME = "consistency=";
  private static final String AT_MOST = "at-most:";
  private static final Pattern NOT_BEFORE = Pattern.compile("not-before:([0-9]{1,18})");

  private ConsistencyParameter() {}

  /**
   * @param query the raw query string; null if there is none
   * @throws IllegalArgumentException if the query is invalid; the client gets the message
   */
  public static ReadConsistency parse(@Nullable String query) {
    if (query == null) {
      return ReadConsistency.linearizable();
    }
    if (!query.startsWith(NAME)) {
      throw new IllegalArgumentException(
          "a question mark in a key must be written %3F; the only query parameter allowed here is"
              + " consistency=");
    }
    String value = query.substring(NAME.length()).replaceAll("%3[aA]", ":");
    if (value.startsWith(AT_MOST)) {
      return DurationText.parse(value.substring(AT_MOST.length()), "ms", "s")
          .map(ReadConsistency::atMost)
          .orElseThrow(() -> invalid(value));
    }
    Matcher notBefore = NOT_BEFORE.matcher(value);
    if (notBefore.matches()) {
      return ReadConsistency.notBefore(Long.parseLong(notBefore.group(1)));
    }
    return switch (value) {
      case "linearizable" -> ReadConsistency.linearizable();
      case "lease" -> ReadConsistency.lease();
      case "local" -> ReadConsistency.local();
      default -> throw invalid(value);
    };
  }

  private static IllegalArgumentException invalid(String value) {
    return new IllegalArgumentException(
        "consistency must be linearizable, lease, local, at-most:TIME (such as 500ms or"
            + " 2s), or not-before:INDEX, but is '"
            + value
            + "'");
  }
}
