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
 * The {@code Idempotency-Key} header. Writes with the same key take effect only once, even if they
 * are sent to different nodes.
 *
 * @param text the key, or empty if the header is absent
 * @param keptFor how long the answer to the write is remembered
 */
public record IdempotencyKey(String text, Duration keptFor) {
  private static final String HEADER = "Idempotency-Key";
  private static final int MAX_BYTES = 200;

  /**
   * @throws IllegalArgumentException if the header is repeated, empty or too long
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
          "the header %s must have 1 to %d bytes, not %d".formatted(HEADER, MAX_BYTES, bytes));
    }
    return new IdempotencyKey(text, keptFor);
  }

  /** Returns the SHA-256 hash of a request's pieces, in hexadecimal. */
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
   * Returns whether this member has a stored answer for every part of the request. A part is one of
   * the commands into which the request is split. If all are answered, proposing them again changes
   * nothing.
   */
  public boolean isAnswered(ServerState state, int parts) {
    return isGiven() && IntStream.range(0, parts).mapToObj(this::ofPart).allMatch(state::knowsKey);
  }

  /**
   * Returns the key for one command of a multi-command request. The result can collide with a key
   * that a client has chosen. Despite that, the format must not change. Otherwise nodes that run
   * different releases would derive different keys, and a retry at another node would apply the
   * command twice.
   */
  private String ofPart(int part) {
    return part == 0 ? text : text + "/" + part;
  }

  /**
   * @param part the command's number within the request; part 0 uses the key unchanged
   */
  public CompletionStage<Outcome> propose(
      RaftGroup group, int part, byte[] command, Duration timeout) {
    return text.isEmpty()
        ? group.propose(command, timeout)
        : group.proposeOnce(ofPart(part), keptFor, command, timeout);
  }
}
