package io.pekkoraft.persistence.wal.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.layout.Pieces;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The layout of one record ({@code docs/internals/format.md}, "Record"): a fixed header, the text
 * fields (persistence id, manifests and writer UUID), the payload, the metadata if any, and a
 * CRC-32C over all of it.
 */
public final class RecordFormat {
  public static final int EVENT = 1;

  /** An event that was copied from an older segment, so that the older segment can be deleted. */
  public static final int COPIED_EVENT = 2;

  /** Says that a persistence id's events are deleted up to the record's sequence number. */
  public static final int DELETION = 3;

  /**
   * Holds a persistence id's highest sequence number, and the sequence number up to which its
   * events are deleted. Each segment starts with such records, so that these numbers survive the
   * deletion of older segments.
   */
  public static final int CATALOGUE = 4;

  /**
   * Names a live segment, which is one that is still part of the log. The sequence number field
   * holds the segment's number. Every segment starts with one such record per live segment.
   */
  public static final int LIVE_SEGMENT = 5;

  /** Announces the deletion of a segment. The sequence number field holds the segment's number. */
  public static final int DROPPED_SEGMENT = 6;

  /**
   * Says that a persistence id may have lost events. The record has two fields for a range of
   * sequence numbers, but they are obsolete: the range always covers all events.
   */
  public static final int LOST = 7;

  /**
   * Says that a persistence id is new, so it cannot have lost events. The record is ignored unless
   * its sequence number is 0.
   */
  public static final int NEVER_USED = 8;

  private static final int HAS_METADATA = 1;

  /** This flag occurs only in batches of version 3. */
  private static final int HAS_TAGS = 2;

  public static final int HEADER_BYTES = 40;
  private static final int METADATA_HEADER_BYTES = 12;
  private static final int TAGS_HEADER_BYTES = 4;
  private static final int CRC_BYTES = 4;

  private static final int FLAGS_AT = 1;
  private static final int ID_LENGTH_AT = 2;
  private static final int LENGTH_AT = 4;
  private static final int SEQUENCE_NR_AT = 8;
  private static final int TIMESTAMP_AT = 16;
  private static final int SERIALIZER_AT = 24;
  private static final int PAYLOAD_LENGTH_AT = 28;
  private static final int SERIALIZER_MANIFEST_LENGTH_AT = 32;
  private static final int MANIFEST_LENGTH_AT = 34;
  private static final int WRITER_LENGTH_AT = 36;

  public static final byte[] NO_BYTES = {};

  private RecordFormat() {}

  public static int encodedLength(EventRecord event) {
    Payload metadata = event.metadata();
    return HEADER_BYTES
        + event.id().length
        + event.payload().manifest().length
        + event.manifest().length
        + event.writerUuid().length
        + event.payload().content().length()
        + (metadata == null
            ? 0
            : METADATA_HEADER_BYTES + metadata.manifest().length + metadata.content().length())
        + (event.tags().length == 0 ? 0 : TAGS_HEADER_BYTES + event.tags().length)
        + CRC_BYTES;
  }

  public static int encodedLength(byte[] id) {
    return HEADER_BYTES + id.length + CRC_BYTES;
  }

  /** Writes {@code event} at {@code at}; {@code length} is its {@link #encodedLength}. */
  public static void encode(EventRecord event, int length, byte[] target, int at) {
    Payload payload = event.payload();
    Payload metadata = event.metadata();
    putHeader(target, at, EVENT, length, event.id().length, event.sequenceNr(), event.timestamp());
    target[at + FLAGS_AT] =
        (byte) ((metadata == null ? 0 : HAS_METADATA) | (event.tags().length == 0 ? 0 : HAS_TAGS));
    ByteFields.putInt(target, at + SERIALIZER_AT, payload.serializerId());
    ByteFields.putInt(target, at + PAYLOAD_LENGTH_AT, payload.content().length());
    ByteFields.putShort(target, at + SERIALIZER_MANIFEST_LENGTH_AT, payload.manifest().length);
    ByteFields.putShort(target, at + MANIFEST_LENGTH_AT, event.manifest().length);
    ByteFields.putShort(target, at + WRITER_LENGTH_AT, event.writerUuid().length);
    int to = at + HEADER_BYTES;
    to = put(event.id(), target, to);
    to = put(payload.manifest(), target, to);
    to = put(event.manifest(), target, to);
    to = put(event.writerUuid(), target, to);
    to = payload.content().copyTo(target, to);
    if (metadata != null) {
      ByteFields.putInt(target, to, metadata.serializerId());
      ByteFields.putInt(target, to + 4, metadata.manifest().length);
      ByteFields.putInt(target, to + 8, metadata.content().length());
      to = put(metadata.manifest(), target, to + METADATA_HEADER_BYTES);
      to = metadata.content().copyTo(target, to);
    }
    if (event.tags().length > 0) {
      ByteFields.putInt(target, to, event.tags().length);
      put(event.tags(), target, to + TAGS_HEADER_BYTES);
    }
    seal(target, at, length);
  }

  /** Writes a record that has no payload: an id, and up to two numbers. */
  static void encode(int type, byte[] id, long sequenceNr, long second, byte[] target, int at) {
    int length = encodedLength(id);
    putHeader(target, at, type, length, id.length, sequenceNr, second);
    Arrays.fill(target, at + SERIALIZER_AT, at + HEADER_BYTES, (byte) 0);
    target[at + FLAGS_AT] = 0;
    put(id, target, at + HEADER_BYTES);
    seal(target, at, length);
  }

  /** Changes an event record's type to {@link #COPIED_EVENT}, and updates its checksum. */
  static void markCopied(byte[] target, int at, int length) {
    target[at] = COPIED_EVENT;
    seal(target, at, length);
  }

  private static void putHeader(
      byte[] target, int at, int type, int length, int idLength, long sequenceNr, long second) {
    target[at] = (byte) type;
    ByteFields.putShort(target, at + ID_LENGTH_AT, idLength);
    ByteFields.putInt(target, at + LENGTH_AT, length);
    ByteFields.putLong(target, at + SEQUENCE_NR_AT, sequenceNr);
    ByteFields.putLong(target, at + TIMESTAMP_AT, second);
    ByteFields.putShort(target, at + WRITER_LENGTH_AT + 2, 0);
  }

  private static int put(byte[] source, byte[] target, int at) {
    System.arraycopy(source, 0, target, at, source.length);
    return at + source.length;
  }

  private static void seal(byte[] target, int at, int length) {
    int crcAt = at + length - CRC_BYTES;
    ByteFields.putInt(target, crcAt, ByteFields.crc32c(target, at, length - CRC_BYTES));
  }

  /**
   * Checks that an intact record starts at {@code at} and ends at or before {@code end}.
   *
   * @return a description of the problem, or null
   */
  public static @Nullable String defect(byte[] source, int at, int end) {
    if (end - at < HEADER_BYTES + CRC_BYTES) {
      return "a record is cut off";
    }
    int length = length(source, at);
    if (length < HEADER_BYTES + CRC_BYTES || length > end - at) {
      return "a record's length is " + length;
    }
    int crcAt = at + length - CRC_BYTES;
    if (ByteFields.getInt(source, crcAt) != ByteFields.crc32c(source, at, length - CRC_BYTES)) {
      return "a record's checksum is wrong";
    }
    int type = source[at];
    if (type < EVENT || type > NEVER_USED) {
      return "a record has the unknown type " + type;
    }
    return sizesAddUp(source, at, length) ? null : "the lengths in a record do not add up";
  }

  /** Returns whether a record might start here. Much cheaper than {@link #defect}. */
  public static boolean isPlausible(byte[] source, int at, int end) {
    if (end - at < HEADER_BYTES + CRC_BYTES || source[at] < EVENT || source[at] > NEVER_USED) {
      return false;
    }
    int length = length(source, at);
    return length >= HEADER_BYTES + CRC_BYTES
        && length <= end - at
        && sizesAddUp(source, at, length);
  }

  private static boolean sizesAddUp(byte[] source, int at, int length) {
    long size =
        (long) HEADER_BYTES
            + idLength(source, at)
            + ByteFields.getUnsignedShort(source, at + SERIALIZER_MANIFEST_LENGTH_AT)
            + ByteFields.getUnsignedShort(source, at + MANIFEST_LENGTH_AT)
            + ByteFields.getUnsignedShort(source, at + WRITER_LENGTH_AT)
            + CRC_BYTES;
    int payload = ByteFields.getInt(source, at + PAYLOAD_LENGTH_AT);
    if (payload < 0 || size + payload > length) {
      return false;
    }
    size += payload;
    if ((source[at + FLAGS_AT] & HAS_METADATA) != 0) {
      if (size + METADATA_HEADER_BYTES > length) {
        return false;
      }
      int header = at + (int) size - CRC_BYTES;
      int manifest = ByteFields.getInt(source, header + 4);
      int bytes = ByteFields.getInt(source, header + 8);
      if (manifest < 0 || bytes < 0) {
        return false;
      }
      size += METADATA_HEADER_BYTES + (long) manifest + bytes;
    }
    return hasTags(source, at) ? tagsAddUp(source, at, size, length) : size == length;
  }

  /**
   * @param size the size of the record without tags
   */
  private static boolean tagsAddUp(byte[] source, int at, long size, int length) {
    if (size + TAGS_HEADER_BYTES > length) {
      return false;
    }
    int from = at + (int) size - CRC_BYTES + TAGS_HEADER_BYTES;
    int to = at + length - CRC_BYTES;
    return to > from
        && ByteFields.getInt(source, from - TAGS_HEADER_BYTES) == to - from
        && Tags.addUp(source, from, to);
  }

  /** Returns whether the record has tags, which require batch version 3. */
  static boolean hasTags(byte[] source, int at) {
    return (source[at + FLAGS_AT] & HAS_TAGS) != 0;
  }

  public static int type(byte[] source, int at) {
    return source[at];
  }

  public static int length(byte[] source, int at) {
    return ByteFields.getInt(source, at + LENGTH_AT);
  }

  private static int idLength(byte[] source, int at) {
    return ByteFields.getUnsignedShort(source, at + ID_LENGTH_AT);
  }

  public static long sequenceNr(byte[] source, int at) {
    return ByteFields.getLong(source, at + SEQUENCE_NR_AT);
  }

  /**
   * Returns the second number of a record that has no payload. Such a record keeps its first number
   * in the sequence number field, and its second in the timestamp field.
   */
  public static long second(byte[] source, int at) {
    return ByteFields.getLong(source, at + TIMESTAMP_AT);
  }

  public static String persistenceId(byte[] source, int at) {
    return new String(source, at + HEADER_BYTES, idLength(source, at), UTF_8);
  }

  /** Reads an event record that has no {@link #defect}. */
  public static EventRecord decode(byte[] source, int at) {
    int from = at + HEADER_BYTES;
    byte[] id = copy(source, from, idLength(source, at));
    from += id.length;
    byte[] serializerManifest =
        copy(source, from, ByteFields.getUnsignedShort(source, at + SERIALIZER_MANIFEST_LENGTH_AT));
    from += serializerManifest.length;
    byte[] manifest =
        copy(source, from, ByteFields.getUnsignedShort(source, at + MANIFEST_LENGTH_AT));
    from += manifest.length;
    byte[] writer = copy(source, from, ByteFields.getUnsignedShort(source, at + WRITER_LENGTH_AT));
    from += writer.length;
    byte[] bytes = copy(source, from, ByteFields.getInt(source, at + PAYLOAD_LENGTH_AT));
    from += bytes.length;
    @Nullable Payload metadata = null;
    if ((source[at + FLAGS_AT] & HAS_METADATA) != 0) {
      metadata = decodeMetadata(source, from);
      from += METADATA_HEADER_BYTES + metadata.manifest().length + metadata.content().length();
    }
    byte[] tags = NO_BYTES;
    if (hasTags(source, at)) {
      tags = copy(source, from + TAGS_HEADER_BYTES, ByteFields.getInt(source, from));
    }
    return new EventRecord(
        new String(id, UTF_8),
        id,
        sequenceNr(source, at),
        ByteFields.getLong(source, at + TIMESTAMP_AT),
        manifest,
        writer,
        new Payload(
            ByteFields.getInt(source, at + SERIALIZER_AT), serializerManifest, Pieces.of(bytes)),
        metadata,
        tags);
  }

  private static Payload decodeMetadata(byte[] source, int at) {
    int from = at + METADATA_HEADER_BYTES;
    byte[] manifest = copy(source, from, ByteFields.getInt(source, at + 4));
    byte[] bytes = copy(source, from + manifest.length, ByteFields.getInt(source, at + 8));
    return new Payload(ByteFields.getInt(source, at), manifest, Pieces.of(bytes));
  }

  private static byte[] copy(byte[] source, int from, int length) {
    return length == 0 ? NO_BYTES : Arrays.copyOfRange(source, from, from + length);
  }
}
