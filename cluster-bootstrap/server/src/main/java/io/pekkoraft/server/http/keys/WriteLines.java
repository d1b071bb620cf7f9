package io.pekkoraft.server.http.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.server.json.RequestJson;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueCommand.Put;
import io.pekkoraft.server.kv.KeyValueCommand.Write;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Parses the body of {@code POST /kv}. Each line is a JSON object with a {@code key} and one of:
 * {@code value} for text, {@code base64} for binary data, or {@code "delete":true}.
 */
public final class WriteLines {
  private static final String KEY = "key";
  private static final String TEXT = "value";
  private static final String BASE64 = "base64";
  private static final String DELETE = "delete";

  /**
   * The maximum number of JSON values in a line. It is higher than a valid line needs, so that a
   * line with an extra field gets an error that describes the expected format, and not an error
   * about this limit.
   */
  private static final int MAX_VALUES = 32;

  /** The heap overhead of one parsed line. */
  private static final int LINE_BYTES = 160;

  private static final int SHORTEST_LINE_BYTES = 22;

  private WriteLines() {}

  /** Estimates the heap that parsing needs, excluding the keys and values themselves. */
  static long overheadBytes(ByteString body) {
    long lines = 1;
    for (ByteBuffer block : body.getByteBuffers()) {
      while (block.hasRemaining()) {
        lines += block.get() == '\n' ? 1 : 0;
      }
    }
    return LINE_BYTES * Math.min(lines, body.size() / SHORTEST_LINE_BYTES);
  }

  /**
   * Returns the writes. If a key occurs on several lines, the last one wins. Empty lines are
   * skipped.
   *
   * @throws RequestJson.TooLongException if a string exceeds the maximum size of a value
   * @throws IllegalArgumentException if a line is malformed; the client gets the message
   */
  public static List<Write> parse(ByteString body) {
    Map<String, Write> writes = new LinkedHashMap<>();
    int number = 0;
    for (ByteString rest = body; rest.nonEmpty(); ) {
      int end = rest.indexOf((byte) '\n');
      ByteString text = end < 0 ? rest : rest.take(end);
      rest = rest.drop(text.size() + 1);
      number++;
      try {
        Map<String, @Nullable Object> line =
            text.isEmpty() ? null : RequestJson.objectOrBlank(text, MAX_VALUES);
        if (line != null) {
          Write write = write(line);
          writes.put(write.key(), write);
        }
      } catch (RequestJson.TooLongException tooLong) {
        throw tooLong;
      } catch (CharacterCodingException wrong) {
        throw new IllegalArgumentException("line " + number + ": invalid UTF-8", wrong);
      } catch (IllegalArgumentException wrong) {
        throw new IllegalArgumentException(
            "line "
                + number
                + ": "
                + wrong.getMessage()
                + advice(text, text.size() == body.size(), wrong),
            wrong);
      }
    }
    return List.copyOf(writes.values());
  }

  private static Write write(Map<String, @Nullable Object> line) throws CharacterCodingException {
    if (line.size() == 2 && line.get(KEY) instanceof String key) {
      bytes(key);
      new KeyValueCommand.Get(key).toBytes(); // validates the key's length
      if (line.get(TEXT) instanceof String text) {
        return new Put(key, bytes(text));
      }
      if (line.get(BASE64) instanceof String encoded) {
        return new Put(key, Base64.getDecoder().decode(encoded));
      }
      if (line.get(DELETE) instanceof Boolean deletes && deletes) {
        return new KeyValueCommand.Delete(key);
      }
    }
    throw new IllegalArgumentException(
        "a line must be {\"key\":\"KEY\",\"value\":\"TEXT\"} or"
            + " {\"key\":\"KEY\",\"base64\":\"BYTES\"} or {\"key\":\"KEY\",\"delete\":true}");
  }

  /**
   * Encodes text as UTF-8. Rejects an unpaired surrogate, which JSON allows and {@code getBytes}
   * would turn into a question mark.
   */
  public static byte[] bytes(String text) throws CharacterCodingException {
    ByteBuffer encoded = UTF_8.newEncoder().encode(CharBuffer.wrap(text));
    byte[] bytes = new byte[encoded.remaining()];
    encoded.get(bytes);
    return bytes;
  }

  private static String advice(
      ByteString line, boolean isWholeBody, IllegalArgumentException wrong) {
    if (line.apply(0) == '[') {
      return ". Send one object on each line, as jq -c '.[]' writes them";
    }
    // curl -d @FILE strips the line breaks, which causes this error.
    return isWholeBody && wrong instanceof RequestJson.TrailingValueException
        ? ". The line breaks are missing: curl keeps them with --data-binary, not with -d"
        : "";
  }
}
