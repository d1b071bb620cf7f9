package io.pekkoraft.persistence.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.apache.pekko.annotation.InternalApi;

/**
 * Reads and writes small human-readable files whose last line is a checksum. A file is replaced
 * atomically, so a crash leaves either the old or the new content.
 */
@InternalApi
public final class DurableText {
  /** The prefix of the last line. */
  public static final String CHECKSUM = "crc32c = ";

  private static final int MAX_BYTES = 1 << 20;

  private DurableText() {}

  /**
   * Replaces the file. The new content is durable when this method returns. Blocks.
   *
   * @param content complete lines, without the checksum
   */
  public static void replace(Storage directory, String name, String content) throws IOException {
    String temporary = name + ".new";
    String whole = withChecksum(content);
    directory.delete(temporary);
    try (StorageFile file = directory.create(temporary)) {
      byte[] bytes = whole.getBytes(StandardCharsets.UTF_8);
      file.write(0, bytes, 0, bytes.length);
      file.flush();
    }
    directory.rename(temporary, name);
    directory.syncDirectory();
  }

  /**
   * Returns the content that was passed to {@link #replace}.
   *
   * @throws IllegalArgumentException if the file is damaged
   * @throws IOException if the file is missing or unreadable
   */
  public static String read(Storage directory, String name) throws IOException {
    try (StorageFile file = directory.openForReading(name)) {
      if (file.size() > MAX_BYTES) {
        throw new IllegalArgumentException("it is too large");
      }
      byte[] bytes = new byte[(int) file.size()];
      int length = file.read(0, bytes, 0, bytes.length);
      return checked(new String(bytes, 0, length, StandardCharsets.UTF_8));
    }
  }

  /**
   * Returns the content followed by its checksum line.
   *
   * @param content complete lines
   */
  public static String withChecksum(String content) {
    return content + CHECKSUM + checksum(content) + "\n";
  }

  /**
   * Verifies the checksum line, and returns the content without it.
   *
   * @throws IllegalArgumentException if the checksum is missing or wrong
   */
  public static String checked(String whole) {
    int end = whole.lastIndexOf(CHECKSUM);
    String content = whole.substring(0, Math.max(end, 0));
    if (end < 0 || !whole.substring(end).strip().equals(CHECKSUM + checksum(content))) {
      throw new IllegalArgumentException("its checksum does not match");
    }
    return content;
  }

  private static String checksum(String content) {
    CRC32C crc = new CRC32C();
    crc.update(content.getBytes(StandardCharsets.UTF_8));
    return String.format("%08x", crc.getValue());
  }
}
