package io.pekkoraft.server.http.response;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.json.Json;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/**
 * Produces a response body in chunks of a few kilobytes. The text is generated on demand, so a slow
 * reader keeps only one chunk in memory.
 */
public final class AnswerChunks implements Iterator<ByteString> {
  private static final int PIECE_LENGTH = 8 << 10;

  /** A multiple of three, so that slices can be Base64-encoded separately and then concatenated. */
  private static final int SLICE_BYTES = 3 << 10;

  private Iterator<Supplier<String>> parts;

  private AnswerChunks(Iterator<Supplier<String>> parts) {
    this.parts = parts;
  }

  /** Returns the chunks, which can be iterated only once. */
  public static Iterable<ByteString> of(Stream<Supplier<String>> parts) {
    AnswerChunks pieces = new AnswerChunks(parts.iterator());
    return () -> pieces;
  }

  public static Stream<Supplier<String>> text(String text) {
    return Stream.of(() -> text);
  }

  public static Stream<Supplier<String>> between(
      String before, Stream<Supplier<String>> parts, String after) {
    return Stream.concat(Stream.concat(text(before), parts), text(after));
  }

  public static Stream<Supplier<String>> base64(byte[] value) {
    return slices(value)
        .mapToObj(from ->
            () ->
                Base64.getEncoder()
                    .encodeToString(
                        Arrays.copyOfRange(
                            value, from, Math.min(value.length, from + SLICE_BYTES))));
  }

  /**
   * Returns the value as the content of a JSON string, without the quotes.
   *
   * @param value valid UTF-8
   */
  public static Stream<Supplier<String>> escaped(byte[] value) {
    return slices(value)
        .mapToObj(from ->
            () -> {
              int start = nextCharacter(value, from);
              int end = nextCharacter(value, from + SLICE_BYTES);
              String quoted = Json.render(new String(value, start, end - start, UTF_8));
              return quoted.substring(1, quoted.length() - 1);
            });
  }

  private static IntStream slices(byte[] value) {
    return IntStream.iterate(0, from -> from < value.length, from -> from + SLICE_BYTES);
  }

  /** Returns the first character boundary at or after the position. */
  private static int nextCharacter(byte[] utf8, int from) {
    int at = Math.min(from, utf8.length);
    while (at < utf8.length && (utf8[at] & 0xC0) == 0x80) {
      at++;
    }
    return at;
  }

  @Override
  public boolean hasNext() {
    if (!parts.hasNext()) {
      parts = Collections.emptyIterator(); // so that an idle stream does not retain sent values
    }
    return parts.hasNext();
  }

  @Override
  public ByteString next() {
    StringBuilder piece = new StringBuilder(parts.next().get());
    while (piece.length() < PIECE_LENGTH && hasNext()) {
      piece.append(parts.next().get());
    }
    return ByteString.fromString(piece.toString());
  }
}
