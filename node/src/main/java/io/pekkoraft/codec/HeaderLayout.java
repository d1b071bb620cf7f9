package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a {@link Header}. The layout starts with the header's length in bytes (varint). Five
 * 8-byte numbers follow: the group's {@linkplain GroupIdentity#incarnation incarnation}, the
 * sender's incarnation and boot id, and the receiver's incarnation and boot id. Then come four
 * names (cluster, group, sender, receiver) and the sender's feature bits (varint). The sender's
 * time of day (8) may follow. Any further bytes within the header's length are fields of a later
 * release, and are skipped.
 *
 * <p>The header between two members rarely changes, so recent headers are cached with their bytes.
 * Not thread-safe.
 */
final class HeaderLayout {
  private static final String FEATURES = "features";
  private static final int NUMBERS_AND_LENGTHS = 5 * 8 + 4;
  private static final int FEATURES_AND_LATER = 128;
  private static final int MAX_BYTES = NUMBERS_AND_LENGTHS + 4 * 64 + FEATURES_AND_LATER;
  private static final int CACHE_SLOTS = 64;

  /**
   * The bits of the retired features: fetched snapshots, epochs, lists of files, and the limit on
   * keys. Every member has them, but a member of 0.6.0 uses them only with peers that set the bits.
   * They are inverted between a {@link Header} and the wire. So each header that a member makes is
   * sent with these bits, and one that was received is written again with the same bytes.
   */
  private static final long RETIRED = 1 << 1 | 1 << 2 | 1 << 3 | 1 << 6;

  /**
   * The bits that the releases up to 0.3.0 knew. No message names the sender's release, so a sender
   * is recognized as too old if it sets no other bit. That cannot be extended to later releases:
   * 0.5.0 sends the same bits as 0.6.0, and 0.4.0 those of a member of 0.6.0 that has switched off
   * {@code follower-commit} and {@code outvoting}.
   */
  private static final long OF_OLDER_RELEASES = 0b1_1111;

  private static final class Cached {
    private final byte[] bytes;
    private final Header header;

    Cached(byte[] bytes, Header header) {
      this.bytes = bytes;
      this.header = header;
    }

    boolean isIn(byte[] buffer, int from, int to) {
      return Arrays.equals(bytes, 0, bytes.length, buffer, from, to);
    }
  }

  private final @Nullable Cached[] written = new Cached[CACHE_SLOTS];
  private final @Nullable Cached[] read = new Cached[CACHE_SLOTS];

  void write(Output output, Header header) {
    int slot = (int) (header.toLife() ^ header.to().hashCode()) & (CACHE_SLOTS - 1);
    Cached cached = written[slot];
    if (cached != null && cached.header.equals(header)) {
      output.writeBytes(cached.bytes, 0, cached.bytes.length);
      return;
    }
    int from = output.position();
    writeFields(output, header);
    byte[] bytes = Arrays.copyOfRange(output.getBuffer(), from, output.position());
    written[slot] = new Cached(bytes, header);
  }

  private static void writeFields(Output output, Header header) {
    GroupIdentity group = header.group();
    long features = (header.features() & ~Header.OLDER_RELEASE) ^ RETIRED;
    boolean hasTime = header.timeOfDayMicros() != Header.NO_TIME;
    output.writeVarInt(
        NUMBERS_AND_LENGTHS
            + (hasTime ? Long.BYTES : 0)
            + group.cluster().length()
            + group.group().length()
            + header.from().value().length()
            + header.to().value().length()
            + Output.varLongLength(features, true),
        true);
    output.writeLong(group.incarnation());
    output.writeLong(header.fromIncarnation());
    output.writeLong(header.fromLife());
    output.writeLong(header.toIncarnation());
    output.writeLong(header.toLife());
    Fields.writeName(output, group.cluster());
    Fields.writeName(output, group.group());
    Fields.writeName(output, header.from().value());
    Fields.writeName(output, header.to().value());
    Fields.writeCounter(output, FEATURES, features);
    if (hasTime) {
      output.writeLong(header.timeOfDayMicros());
    }
  }

  Header read(Input input) {
    int length = input.readVarInt(true);
    if (length < NUMBERS_AND_LENGTHS || length > MAX_BYTES || length > Fields.remaining(input)) {
      throw new MalformedBytesException(
          "a header claims "
              + Integer.toUnsignedLong(length)
              + " bytes where "
              + Fields.remaining(input)
              + " are left");
    }
    byte[] buffer = input.getBuffer();
    int from = input.position();
    int to = from + length;
    int slot = (int) ChainHash.xxh64(buffer, from, length, 0) & (CACHE_SLOTS - 1);
    Cached cached = read[slot];
    if (cached != null && cached.isIn(buffer, from, to)) {
      input.setPosition(to);
      return cached.header;
    }
    Header header = readFields(input, to);
    if (input.position() > to) {
      throw new MalformedBytesException(
          "the fields of a header exceed its declared length of " + length + " bytes");
    }
    input.setPosition(to);
    read[slot] = new Cached(Arrays.copyOfRange(buffer, from, to), header);
    return header;
  }

  private static Header readFields(Input input, int end) {
    long groupIncarnation = input.readLong();
    long fromIncarnation = input.readLong();
    long fromBootId = input.readLong();
    long toIncarnation = input.readLong();
    long toBootId = input.readLong();
    String cluster = Fields.readName(input);
    String group = Fields.readName(input);
    NodeId from = NodeId.of(Fields.readName(input));
    NodeId to = NodeId.of(Fields.readName(input));
    long bits = Fields.readCounter(input, FEATURES);
    boolean isOlder = (bits & ~OF_OLDER_RELEASES) == 0;
    long features = (bits ^ RETIRED) | (isOlder ? Header.OLDER_RELEASE : 0);
    return new Header(
        new GroupIdentity(cluster, group, groupIncarnation),
        from,
        fromIncarnation,
        fromBootId,
        to,
        toIncarnation,
        toBootId,
        features,
        end - input.position() >= Long.BYTES ? input.readLong() : Header.NO_TIME);
  }
}
