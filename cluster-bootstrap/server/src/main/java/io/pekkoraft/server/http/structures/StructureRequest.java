package io.pekkoraft.server.http.structures;

import io.pekkoraft.admin.time.DurationText;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.server.http.request.IdempotencyKey;
import java.time.Duration;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.util.ByteString;

/** An HTTP request for a map, counter or lock, with access to its query parameters. */
record StructureRequest(
    HttpRequest request, RaftGroup group, IdempotencyKey once, ByteString body) {

  boolean is(String method) {
    return request.method().name().equals(method);
  }

  /**
   * Returns whether the parameter is present. It counts as present even if its value is empty, as
   * happens when a script uses an unset variable.
   */
  boolean has(String name) {
    return request.getUri().query().get(name).isPresent();
  }

  String parameter(String name, String otherwise) {
    return request.getUri().query().get(name).orElse(otherwise);
  }

  /** Returns a duration parameter, or zero if it is absent. */
  Duration duration(String name) {
    return has(name) ? parseDuration(parameter(name, "")) : Duration.ZERO;
  }

  String owner() {
    String owner = parameter("owner", "");
    if (owner.isEmpty()) {
      throw new IllegalArgumentException("a lock needs an owner, such as ?owner=worker-7");
    }
    return owner;
  }

  int permits() {
    long permits = has("permits") ? number("permits") : 1;
    if (permits < 1 || permits > Integer.MAX_VALUE) {
      throw new IllegalArgumentException("a lock must have 1 to " + Integer.MAX_VALUE + " permits");
    }
    return (int) permits;
  }

  long number(String name) {
    try {
      return Long.parseLong(parameter(name, ""));
    } catch (NumberFormatException wrong) {
      throw new IllegalArgumentException("?" + name + "= takes a number of up to 64 bits", wrong);
    }
  }

  static Duration parseDuration(String text) {
    return DurationText.parse(text, "ms", "s", "m")
        .orElseThrow(() ->
            new IllegalArgumentException(
                "a duration must look like 500ms, 30s or 5m, not '" + text + "'"));
  }
}
