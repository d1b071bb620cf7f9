package io.pekkoraft.server.http.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.server.kv.ServerState;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The header by which a client marks a write as a repetition of one that it has sent to any node,
 * so that it takes effect once.
 *
 * @param text empty if there is none
 * @param keptFor how long the answer to the write is remembered
 */
public record IdempotencyKey(String text, Duration keptFor) {
  private static final String HEADER = "Idempotency-Key";
  private static final int MAX_BYTES = 200;

  /**
   * @throws IllegalArgumentException if the header makes no sense
   */
  public static IdempotencyKey of(HttpRequest request, Duration keptFor) {
    List<String> texts = new ArrayList<>();
    for (HttpHeader header : request.getHeaders()) {
      if (header.name().equalsIgnoreCase(HEADER)) {
        texts.add(header.value());
      }
    }
    if (texts.isEmpty()) {
      return new IdempotencyKey("", keptFor);
    }
    if (texts.size() > 1) {
      throw new IllegalArgumentException("the header " + HEADER + " is given more than once");
    }
    String text = texts.get(0);
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0 || bytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the header %s has 1 to %d bytes, not %d".formatted(HEADER, MAX_BYTES, bytes));
    }
    return new IdempotencyKey(text, keptFor);
  }

  /** A short text that differs between requests that differ. */
  public static String digest(Stream<byte[]> pieces) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      pieces.forEachOrdered(digest::update);
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException everyJavaHasIt) {
      throw new IllegalStateException(everyJavaHasIt);
    }
  }

  public boolean isGiven() {
    return !text.isEmpty();
  }

  /**
   * Whether this member remembers an answer for each part of a request with this key. Proposing
   * them then changes nothing.
   */
  public boolean isAnswered(ServerState state, int parts) {
    return isGiven() && IntStream.range(0, parts).mapToObj(this::ofPart).allMatch(state::knowsKey);
  }

  private String ofPart(int part) {
    return part == 0 ? text : text + "/" + part;
  }

  /**
   * @param part of the request that the command is; part 0 has the key itself
   */
  public CompletionStage<Outcome> propose(
      RaftGroup group, int part, byte[] command, Duration timeout) {
    return text.isEmpty()
        ? group.propose(command, timeout)
        : group.proposeOnce(ofPart(part), keptFor, command, timeout);
  }
}
