package io.pekkoraft.server.http.structures;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.server.http.response.AnswerChunks;
import io.pekkoraft.structures.Answer.Item;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** Renders the entries of a map as JSON, in parts for {@link AnswerChunks}. */
public final class ItemJson {
  private static final int DECODED_AT_ONCE = 4096;

  private ItemJson() {}

  /**
   * Renders one entry. A binary value is encoded in Base64, and a deleted key has the value null.
   *
   * @param prefix the part of the stored key that is omitted from the output
   * @param more further fields of the JSON object. Their names must sort between "base64" and
   *     "value", so that the object's fields stay in alphabetical order
   */
  public static Stream<Supplier<String>> object(String prefix, Item item, Map<String, ?> more) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>(more);
    fields.put("key", item.key().substring(prefix.length()));
    fields.put("revision", item.revision());
    String object = Json.render(fields);
    String inside = object.substring(1, object.length() - 1);
    byte[] value = item.value();
    if (value == null) {
      return AnswerChunks.text("{" + inside + ",\"value\":null}");
    }
    return isText(value)
        ? AnswerChunks.between("{" + inside + ",\"value\":\"", AnswerChunks.escaped(value), "\"}")
        : AnswerChunks.between("{\"base64\":\"", AnswerChunks.base64(value), "\"," + inside + "}");
  }

  /** Renders one page of a map's entries. */
  static HttpEntity.Chunked page(
      String prefix, List<Item> items, LineCursor cursor, boolean hasMore) {
    String rest =
        Json.render(
            Map.of("cursor", cursor.toString(), "more", hasMore, "revision", cursor.revision()));
    Stream<Supplier<String>> parts =
        IntStream.rangeClosed(-1, items.size())
            .boxed()
            .flatMap(i -> {
              if (i < 0 || i == items.size()) {
                return AnswerChunks.text(i < 0 ? "{\"entries\":[" : "]," + rest.substring(1));
              }
              return AnswerChunks.between(
                  i == 0 ? "" : ",", object(prefix, items.get(i), Map.of()), "");
            });
    return HttpEntities.create(ContentTypes.APPLICATION_JSON, Source.from(AnswerChunks.of(parts)));
  }

  private static boolean isText(byte[] value) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(value);
    CharBuffer out = CharBuffer.allocate(Math.min(value.length, DECODED_AT_ONCE) + 2);
    CoderResult result;
    do {
      result = decoder.decode(in, out.clear(), true);
    } while (result.isOverflow());
    return !result.isError();
  }
}
