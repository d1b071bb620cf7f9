package io.pekkoraft.server.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.pekkoraft.admin.json.Json;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Reads a JSON object that a client has sent. The nesting depth, the number of values and the
 * length of each string are checked during parsing, so that a small body cannot take much memory.
 */
public final class RequestJson {
  /** Enough for the Base64 encoding of the largest value that can be stored, which has 1 MiB. */
  private static final int MAX_STRING_LENGTH = 1_400_000;

  private static final int MAX_NAME_LENGTH = 256;
  private static final int MAX_NUMBER_LENGTH = 64;

  /**
   * Input of at least this size is streamed through a {@code Reader}. Shorter input is decoded in
   * one step, because the {@code Reader} would allocate a buffer of this size anyway.
   */
  private static final int STREAMED_FROM_BYTES = 8192;

  private static final ByteString BYTE_ORDER_MARK = ByteString.fromInts(0xEF, 0xBB, 0xBF);

  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          // Field names come from clients, so they must not accumulate in Jackson's symbol table.
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(MAX_STRING_LENGTH)
                  .maxNameLength(MAX_NAME_LENGTH)
                  .maxNumberLength(MAX_NUMBER_LENGTH)
                  .build())
          .build();

  /** Thrown if a JSON string exceeds the maximum length. */
  public static final class TooLongException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private TooLongException(Throwable cause) {
      super("a string may have at most " + MAX_STRING_LENGTH + " characters", cause);
    }
  }

  /** Thrown if more JSON follows the object. */
  public static final class TrailingValueException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private TrailingValueException() {
      super("expected one JSON object, but more data follows it");
    }
  }

  private final JsonParser in;
  private final int maxValues;
  private int values;

  private RequestJson(JsonParser in, int maxValues) {
    this.in = in;
    this.maxValues = maxValues;
  }

  /**
   * Reads a whole body. The values have the same types as in {@link Json#parse}.
   *
   * @param maxValues the limit on the number of values, including nested objects and arrays
   * @throws IllegalArgumentException if the body is not one object within the limits; the client
   *     gets the message
   */
  public static Map<String, @Nullable Object> object(ByteString body, int maxValues) {
    Map<String, @Nullable Object> object = objectOrBlank(body, maxValues);
    if (object == null) {
      throw new IllegalArgumentException("expected a JSON object, but the body is empty");
    }
    return object;
  }

  /**
   * Like {@link #object}, but reads a part of a body. Returns null if the part is only white space.
   */
  public static @Nullable Map<String, @Nullable Object> objectOrBlank(
      ByteString text, int maxValues) {
    boolean hasMark = text.take(BYTE_ORDER_MARK.size()).equals(BYTE_ORDER_MARK);
    try (JsonParser in = parser(hasMark ? text.drop(BYTE_ORDER_MARK.size()) : text)) {
      return new RequestJson(in, maxValues).readRoot();
    } catch (CharacterCodingException wrong) {
      throw new IllegalArgumentException("invalid UTF-8", wrong);
    } catch (StreamConstraintsException wrong) {
      throw new IllegalArgumentException("a name or a number in the JSON is too long", wrong);
    } catch (JsonProcessingException wrong) {
      throw new IllegalArgumentException(
          "expected a JSON object: " + wrong.getOriginalMessage(), wrong);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private static JsonParser parser(ByteString text) throws IOException {
    return text.size() < STREAMED_FROM_BYTES
        ? FACTORY.createParser(
            UTF_8.newDecoder().decode(ByteBuffer.wrap(text.toArrayUnsafe())).toString())
        : FACTORY.createParser(new InputStreamReader(text.asInputStream(), UTF_8.newDecoder()));
  }

  private @Nullable Map<String, @Nullable Object> readRoot() throws IOException {
    JsonToken first = in.nextToken();
    if (first == null) {
      return null;
    }
    if (first != JsonToken.START_OBJECT) {
      throw new IllegalArgumentException(
          first == JsonToken.START_ARRAY
              ? "expected a JSON object, but found an array"
              : "expected a JSON object, which begins with {");
    }
    Map<String, @Nullable Object> object = readObject(1);
    if (in.nextToken() != null) {
      throw new TrailingValueException();
    }
    return object;
  }

  private @Nullable Object read(int depth) throws IOException {
    if (++values > maxValues) {
      throw new IllegalArgumentException("the JSON has more than " + maxValues + " values");
    }
    if (depth > Json.MAX_DEPTH) {
      throw new IllegalArgumentException(
          "the JSON is nested more than " + Json.MAX_DEPTH + " deep");
    }
    return switch (in.currentToken()) {
      case START_OBJECT -> readObject(depth);
      case START_ARRAY -> readArray(depth);
      case VALUE_STRING -> readString();
      default -> Json.read(in);
    };
  }

  private Map<String, @Nullable Object> readObject(int depth) throws IOException {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      if (fields.containsKey(name)) {
        throw new IllegalArgumentException("the JSON has \"" + name + "\" twice in one object");
      }
      in.nextToken();
      fields.put(name, read(depth + 1));
    }
    return fields;
  }

  private List<@Nullable Object> readArray(int depth) throws IOException {
    List<@Nullable Object> elements = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      elements.add(read(depth + 1));
    }
    return elements;
  }

  private String readString() throws IOException {
    try {
      return in.getText();
    } catch (StreamConstraintsException tooLong) {
      throw new TooLongException(tooLong);
    }
  }
}
