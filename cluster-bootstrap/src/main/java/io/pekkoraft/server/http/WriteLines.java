package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueCommand.Put;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The body of {@code POST /kv}: on each line a JSON object with {@code key} and {@code value}, both
 * text; or with {@code base64} in place of {@code value}, for bytes that are no text.
 */
final class WriteLines {
  private static final String KEY = "key";
  private static final String TEXT = "value";
  private static final String BASE64 = "base64";
  private static final Pattern OBJECT_AFTER_OBJECT = Pattern.compile("}\\s*\\{");
  private static final ConfigParseOptions JSON =
      ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON);

  private WriteLines() {}

  /**
   * The writes, of lines with the same key only the last one; empty lines are none.
   *
   * @throws IllegalArgumentException for people, if any line is something else
   */
  static List<Put> parse(byte[] body) {
    Map<String, Put> puts = new LinkedHashMap<>();
    int number = 0;
    for (int start = 0, end; start < body.length; start = end + 1) {
      end = start;
      while (end < body.length && body[end] != '\n') {
        end++;
      }
      number++;
      try {
        String line =
            UTF_8.newDecoder().decode(ByteBuffer.wrap(body, start, end - start)).toString();
        if (!line.isBlank()) {
          put(ConfigFactory.parseString(line, JSON).root().unwrapped(), puts);
        }
      } catch (CharacterCodingException wrong) {
        throw new IllegalArgumentException("line " + number + " is no text in UTF-8", wrong);
      } catch (ConfigException wrong) {
        throw new IllegalArgumentException(
            "line " + number + " is no JSON object: " + reason(wrong) + advice(body, start, end),
            wrong);
      } catch (IllegalArgumentException wrong) {
        throw new IllegalArgumentException("line " + number + ": " + wrong.getMessage(), wrong);
      }
    }
    return List.copyOf(puts.values());
  }

  private static void put(Map<String, Object> line, Map<String, Put> puts)
      throws CharacterCodingException {
    boolean isText = line.containsKey(TEXT);
    if (!line.keySet().equals(Set.of(KEY, isText ? TEXT : BASE64))
        || !(line.get(KEY) instanceof String key)
        || !(line.get(isText ? TEXT : BASE64) instanceof String value)) {
      throw new IllegalArgumentException(
          "it has to be {\"key\":\"KEY\",\"value\":\"TEXT\"} or"
              + " {\"key\":\"KEY\",\"base64\":\"BYTES\"}");
    }
    bytes(key);
    new KeyValueCommand.Get(key).toBytes(); // refuses what no command may have
    puts.put(key, new Put(key, isText ? bytes(value) : Base64.getDecoder().decode(value)));
  }

  /** Half of a character, which JSON can write, would become a question mark. */
  private static byte[] bytes(String text) throws CharacterCodingException {
    ByteBuffer encoded = UTF_8.newEncoder().encode(CharBuffer.wrap(text));
    byte[] bytes = new byte[encoded.remaining()];
    encoded.get(bytes);
    return bytes;
  }

  /** What {@code curl -d @FILE} makes of several lines is one. */
  private static String advice(byte[] body, int start, int end) {
    boolean isAll = start == 0 && end == body.length;
    return isAll && OBJECT_AFTER_OBJECT.matcher(new String(body, UTF_8)).find()
        ? ". Several lines have lost their ends: curl keeps them with --data-binary, not with -d"
        : "";
  }

  /** Without the place, which is always line 1, and advice that is for files of settings. */
  private static String reason(ConfigException wrong) {
    String message = String.valueOf(wrong.getMessage()).replaceFirst("^String: 1: ", "");
    int advice = message.indexOf(" (if you intended");
    return advice < 0 ? message : message.substring(0, advice);
  }
}
