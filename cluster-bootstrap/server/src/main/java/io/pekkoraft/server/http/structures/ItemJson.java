package io.pekkoraft.server.http.structures;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.server.http.response.AnswerChunks;
import io.pekkoraft.structures.Answer.Item;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.ResponseEntity;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** Renders the entries of a map as JSON, in parts for {@link AnswerChunks}. */
public final class ItemJson {
  private static final int DECODED_AT_ONCE = 4096;

  /** A page with no more bytes of keys and values is rendered at once, which is faster. */
  private static final int SMALL_PAGE_BYTES = 64 << 10;

  private ItemJson() {}

  /**
   * Renders one entry. A binary value is encoded in Base64, and a deleted key has the value null.
   *
   * @param prefix the part of the stored key that is omitted from the output
   * @param more further fields of the JSON object. Their names must sort between "base64" and
   *     "value", so that the object's fields stay in alphabetical order
   */
  public static Stream<Supplier<String>> object(String prefix, Item item, Map<String, ?> more) {
    Map<String, @Nullable Object> fields = fieldsWithoutValue(prefix, item);
    fields.putAll(more);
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

  private static Map<String, @Nullable Object> fieldsWithoutValue(String prefix, Item item) {
    Map<String, @Nullable Object> fields = new TreeMap<>();
    fields.put("key", item.key().substring(prefix.length()));
    fields.put("revision", item.revision());
    return fields;
  }

  private static Map<String, @Nullable Object> fields(String prefix, Item entry) {
    Map<String, @Nullable Object> fields = fieldsWithoutValue(prefix, entry);
    byte[] value = valueOf(entry);
    if (isText(value)) {
      fields.put("value", new String(value, UTF_8));
    } else {
      fields.put("base64", Base64.getEncoder().encodeToString(value));
    }
    return fields;
  }

  private static byte[] valueOf(Item entry) {
    return Objects.requireNonNull(entry.value(), "a page lists no deleted key");
  }

  /** Renders one page of a map's entries. */
  static ResponseEntity page(String prefix, List<Item> items, LineCursor cursor, boolean hasMore) {
    String rest =
        Json.render(
            Map.of("cursor", cursor.toString(), "more", hasMore, "revision", cursor.revision()));
    if (items.stream().mapToLong(item -> item.key().length() + valueOf(item).length).sum()
        <= SMALL_PAGE_BYTES) {
      String entries = Json.render(items.stream().map(item -> fields(prefix, item)).toList());
      return HttpEntities.create(
          ContentTypes.APPLICATION_JSON, "{\"entries\":" + entries + "," + rest.substring(1));
    }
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
