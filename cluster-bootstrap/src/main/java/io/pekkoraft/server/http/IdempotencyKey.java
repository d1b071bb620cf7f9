package io.pekkoraft.server.http;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The header by which a client says that a write is the same as one that it has sent before, to
 * whichever node: it takes effect once.
 *
 * @param text empty if there is none
 */
record IdempotencyKey(String text) {
  static final IdempotencyKey NONE = new IdempotencyKey("");

  /** How long the answer to a write is remembered. */
  private static final Duration REMEMBERED = Duration.ofMinutes(10);

  private static final String HEADER = "Idempotency-Key";
  private static final int MAX_BYTES = 200;

  /**
   * @throws IllegalArgumentException if the header makes no sense
   */
  static IdempotencyKey of(HttpRequest request) {
    String text = request.getHeader(HEADER).map(HttpHeader::value).orElse(null);
    if (text == null) {
      return NONE;
    }
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0 || bytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the header %s has 1 to %d bytes, not %d".formatted(HEADER, MAX_BYTES, bytes));
    }
    return new IdempotencyKey(text);
  }

  /**
   * @param part of the request that the command is, from 0 on
   */
  CompletionStage<Outcome> propose(RaftGroup group, int part, byte[] command, Duration timeout) {
    return text.isEmpty()
        ? group.propose(command, timeout)
        : group.proposeOnce(part == 0 ? text : text + "/" + part, REMEMBERED, command, timeout);
  }
}
