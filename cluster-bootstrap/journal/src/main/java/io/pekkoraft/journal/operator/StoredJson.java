package io.pekkoraft.journal.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.jackson.JacksonSerializer;

/**
 * The JSON text of a value that one of Pekko's Jackson serializers has written. The bytes are
 * converted directly, because deserializing them into the application's class would drop unknown
 * fields and change numbers. Jackson is an optional dependency, so no other class here refers to
 * it.
 *
 * @param isWhole false if the text is only the beginning of the value
 */
record StoredJson(String text, boolean isWhole) {
  private static final short GZIP_MAGIC = 0x1f8b;

  /** Before an LZ4 block, Pekko writes this number and then the block's uncompressed length. */
  private static final int LZ4_MAGIC = 0x87d96df6;

  /**
   * A value is not shown if its LZ4 block expands to more bytes than this, because a block can be
   * decompressed only as a whole.
   */
  private static final int LARGEST_LZ4_BLOCK = 8 << 20;

  private static final int MAX_BYTES_PER_CHAR = 4;

  /**
   * Returns an empty result if the serializer is not one of Pekko's Jackson serializers, or the
   * bytes are malformed.
   */
  static Optional<StoredJson> read(Serializer serializer, byte[] stored, int maxChars) {
    if (!(serializer instanceof JacksonSerializer jackson)) {
      return Optional.empty();
    }
    ByteBuffer head = ByteBuffer.wrap(Arrays.copyOf(stored, 2 * Integer.BYTES));
    if (head.getInt() == LZ4_MAGIC && head.getInt() > LARGEST_LZ4_BLOCK) {
      return Optional.of(new StoredJson("", false));
    }
    try (InputStream in =
        head.getShort(0) == GZIP_MAGIC
            ? new GZIPInputStream(new ByteArrayInputStream(stored))
            : new ByteArrayInputStream(jackson.decompress(stored))) {
      byte[] bytes = in.readNBytes(MAX_BYTES_PER_CHAR * maxChars);
      boolean isWhole = in.read() < 0;
      JsonFactory format = jackson.objectMapper().getFactory();
      String text =
          format.canHandleBinaryNatively()
              ? translate(format, bytes, isWhole)
              : new String(bytes, UTF_8);
      return Optional.of(
          text.length() > maxChars
              ? new StoredJson(text.substring(0, maxChars), false)
              : new StoredJson(text, isWhole));
    } catch (IOException malformed) {
      return Optional.empty();
    }
  }

  private static String translate(JsonFactory format, byte[] bytes, boolean isWhole)
      throws IOException {
    StringWriter text = new StringWriter();
    try (JsonParser in = format.createParser(bytes);
        JsonGenerator out = new JsonFactory().createGenerator(text)) {
      out.disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);
      while (in.nextToken() != null) {
        out.copyCurrentEvent(in);
      }
    } catch (IOException malformedOrCut) {
      if (isWhole) {
        throw malformedOrCut;
      }
    }
    return text.toString();
  }
}
