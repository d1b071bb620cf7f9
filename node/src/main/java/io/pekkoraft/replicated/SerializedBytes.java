package io.pekkoraft.replicated;

import com.esotericsoftware.kryo.kryo5.io.Input;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;

/** Rough digests of what {@link SerializedValues} writes, for which the order of a set is lost. */
final class SerializedBytes {
  /** The size above which Pekko's JSON serializer compresses by default. */
  private static final int COMPRESSED_ABOVE = 32 * 1024;

  private static final int GZIP_MAGIC = 0x1F8B08;
  private static final int LZ4_MAGIC = 0x87D96DF6;

  private SerializedBytes() {}

  static long withoutOrder(byte[] bytes) {
    long sum = 0;
    for (byte one : bytes) {
      long mixed = (one + 129) * 0x9E3779B97F4A7C15L;
      sum += (mixed ^ (mixed >>> 29)) * 0xBF58476D1CE4E5B9L;
    }
    return sum;
  }

  /** Like {@link #withoutOrder}, for the uncompressed value. Returns 0 if LZ4 has compressed it. */
  static long ofContent(byte[] bytes) {
    int start = startOfValue(bytes, 0);
    int magic = magicAt(bytes, start);
    if (magic >>> 8 != GZIP_MAGIC) {
      return magic == LZ4_MAGIC ? 0 : withoutOrder(Arrays.copyOfRange(bytes, start, bytes.length));
    }
    try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes, start, bytes.length))) {
      return withoutOrder(in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns whether a value is compressed, or so large that Pekko's Jackson serializers would
   * compress it by default. Equal values may then have quite different bytes on different members.
   *
   * @param offset the position in {@code bytes} at which the written value begins
   */
  static boolean mayBeCompressed(byte[] bytes, int offset) {
    int start = startOfValue(bytes, offset);
    int magic = magicAt(bytes, start);
    return bytes.length - start > COMPRESSED_ABOVE
        || magic >>> 8 == GZIP_MAGIC
        || magic == LZ4_MAGIC;
  }

  private static int startOfValue(byte[] bytes, int offset) {
    Input input = new Input(bytes);
    input.setPosition(offset + Integer.BYTES);
    int manifestBytes = input.readVarInt(true);
    return input.position() + manifestBytes;
  }

  private static int magicAt(byte[] bytes, int start) {
    return bytes.length - start < Integer.BYTES ? 0 : ByteBuffer.wrap(bytes).getInt(start);
  }
}
