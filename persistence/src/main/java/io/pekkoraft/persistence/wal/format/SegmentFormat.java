package io.pekkoraft.persistence.wal.format;

import io.pekkoraft.persistence.file.StorageFile;
import java.io.IOException;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Defines the file names of a write-ahead log, the layout of a segment's header, and the layout of
 * the store file. The store file holds the id of the log.
 */
public final class SegmentFormat {
  static final int VERSION = 1;

  /**
   * The header version of a recycled segment, which reuses the file of an old segment. A table of
   * {@link SectorStamps} follows the header of such a segment.
   */
  static final int RECYCLED_VERSION = 2;

  public static final int HEADER_BYTES = BatchHeader.SECTOR;
  public static final int MIN_SEGMENT_SIZE = 16 << 10;

  /**
   * The largest segment size that can be configured. A large batch can make a segment longer than
   * its configured size. This limit is low enough that offsets still fit into 31 bits in that case.
   */
  public static final int MAX_SEGMENT_SIZE = 1 << 30;

  private static final long MAX_READABLE_BYTES = (1L << 31) - 2 * BatchHeader.SECTOR;

  public static final String STORE_FILE = "store";
  public static final String TEMPORARY_SUFFIX = ".tmp";

  /** The suffix of a damaged segment that is kept for inspection. */
  public static final String DAMAGED_SUFFIX = ".damaged";

  public static final int STORE_FILE_BYTES = 36;

  private static final long SEGMENT_MAGIC = 0x505257414C534547L; // "PRWALSEG"
  private static final long STORE_MAGIC = 0x505257414C535452L; // "PRWALSTR"
  private static final int HEADER_CRC_AT = 60;
  private static final int STORE_CRC_AT = 32;
  private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}\\.wal");

  private static final Pattern TEMPORARY_NAME = Pattern.compile("([0-9a-f]{16}\\.wal|store)\\.tmp");

  private SegmentFormat() {}

  public static String fileName(long segment) {
    return String.format(Locale.ROOT, "%016x.wal", segment);
  }

  public static boolean isSegment(String name) {
    return NAME.matcher(name).matches();
  }

  public static boolean isTemporary(String name) {
    return TEMPORARY_NAME.matcher(name).matches();
  }

  public static long number(String name) {
    return Long.parseUnsignedLong(name.substring(0, 16), 16);
  }

  /** Returns the file size that the header records. */
  public static long statedSize(byte[] header) {
    return ByteFields.getLong(header, 40);
  }

  public static byte[] encodeHeader(UUID store, long segment, int size) {
    return encodeHeader(VERSION, store, segment, size, 0);
  }

  public static byte[] encodeRecycledHeader(UUID store, long segment, int size) {
    return encodeHeader(RECYCLED_VERSION, store, segment, size, SectorStamps.firstBatch(size));
  }

  private static byte[] encodeHeader(
      int version, UUID store, long segment, int size, int firstBatch) {
    byte[] header = new byte[HEADER_BYTES];
    ByteFields.putLong(header, 0, SEGMENT_MAGIC);
    ByteFields.putShort(header, 8, version);
    ByteFields.putInt(header, 12, BatchHeader.SECTOR);
    putUuid(header, 16, store);
    ByteFields.putLong(header, 32, segment);
    ByteFields.putLong(header, 40, size);
    ByteFields.putInt(header, 48, firstBatch);
    ByteFields.putInt(header, HEADER_CRC_AT, ByteFields.crc32c(header, 0, HEADER_CRC_AT));
    return header;
  }

  /**
   * Returns how many bytes of the file to scan: its length, capped by the size in the header and by
   * the largest possible offset. A file that exceeds either limit is damaged, and the extra bytes
   * are ignored.
   */
  public static long sizeOf(StorageFile file) throws IOException {
    byte[] header = new byte[HEADER_BYTES];
    boolean known = file.read(0, header, 0, HEADER_BYTES) == HEADER_BYTES && isIntact(header);
    long size = Math.min(file.size(), MAX_READABLE_BYTES);
    return known ? Math.min(size, ByteFields.getLong(header, 40)) : size;
  }

  /**
   * Reads the header of a segment, without checking it.
   *
   * @throws WalDamagedException if the file is too short for a header
   */
  public static byte[] readHeader(StorageFile file, long segment) throws IOException {
    byte[] header = new byte[HEADER_BYTES];
    if (file.read(0, header, 0, header.length) < header.length) {
      throw new WalDamagedException(fileName(segment), 0, "the segment header is cut off");
    }
    return header;
  }

  /** Reads and checks the header of a segment, and returns the id of its store. */
  public static UUID owner(StorageFile file, long segment) throws IOException {
    return checkHeader(readHeader(file, segment), segment, file.size());
  }

  /** Checks the header of segment {@code segment} and returns the id of its store. */
  public static UUID checkHeader(byte[] header, long segment, long size) {
    String file = fileName(segment);
    if (!isIntact(header)) {
      throw new WalDamagedException(file, 0, "the segment header is not valid");
    }
    requireVersion(file, ByteFields.getUnsignedShort(header, 8), RECYCLED_VERSION);
    if (ByteFields.getInt(header, 12) != BatchHeader.SECTOR) {
      throw new WalDamagedException(file, 12, "the sector size is not " + BatchHeader.SECTOR);
    }
    if (ByteFields.getLong(header, 32) != segment) {
      throw new WalDamagedException(
          file, 32, "the header is that of segment " + ByteFields.getLong(header, 32));
    }
    if (ByteFields.getLong(header, 40) != size) {
      throw new WalDamagedException(
          file, 40, "the file has " + size + " bytes instead of " + ByteFields.getLong(header, 40));
    }
    if (isRecycled(header) && ByteFields.getInt(header, 48) != SectorStamps.firstBatch(size)) {
      throw new WalDamagedException(
          file, 48, "batches cannot start at offset " + ByteFields.getInt(header, 48));
    }
    return getUuid(header, 16);
  }

  /** Returns whether the magic, checksum and padding are valid. Does not check the fields. */
  static boolean isIntact(byte[] header) {
    return ByteFields.getLong(header, 0) == SEGMENT_MAGIC
        && ByteFields.getInt(header, HEADER_CRC_AT) == ByteFields.crc32c(header, 0, HEADER_CRC_AT)
        && ByteFields.allZero(header, HEADER_CRC_AT + 4, HEADER_BYTES);
  }

  public static boolean isRecycled(byte[] header) {
    return ByteFields.getUnsignedShort(header, 8) == RECYCLED_VERSION;
  }

  public static byte[] encodeStore(UUID store) {
    byte[] bytes = new byte[STORE_FILE_BYTES];
    ByteFields.putLong(bytes, 0, STORE_MAGIC);
    ByteFields.putShort(bytes, 8, VERSION);
    putUuid(bytes, 16, store);
    ByteFields.putInt(bytes, STORE_CRC_AT, ByteFields.crc32c(bytes, 0, STORE_CRC_AT));
    return bytes;
  }

  public static UUID decodeStore(byte[] bytes) {
    if (ByteFields.getLong(bytes, 0) != STORE_MAGIC
        || ByteFields.getInt(bytes, STORE_CRC_AT) != ByteFields.crc32c(bytes, 0, STORE_CRC_AT)) {
      throw new WalDamagedException(STORE_FILE, 0, "the store file is not valid");
    }
    requireVersion(STORE_FILE, ByteFields.getUnsignedShort(bytes, 8), VERSION);
    return getUuid(bytes, 16);
  }

  private static void requireVersion(String file, int version, int newest) {
    if (version < VERSION || version > newest) {
      throw new UnsupportedWalVersionException(file, 8, version, newest);
    }
  }

  private static void putUuid(byte[] bytes, int at, UUID uuid) {
    ByteFields.putLong(bytes, at, uuid.getMostSignificantBits());
    ByteFields.putLong(bytes, at + 8, uuid.getLeastSignificantBits());
  }

  private static UUID getUuid(byte[] bytes, int at) {
    return new UUID(ByteFields.getLong(bytes, at), ByteFields.getLong(bytes, at + 8));
  }
}
