package io.pekkoraft.journal.store;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** A file format: length-prefixed byte strings, followed by a CRC-32C of all preceding bytes. */
final class ChecksummedFile {
  private ChecksummedFile() {}

  static byte[] encode(List<byte[]> fields) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (byte[] field : fields) {
      out.writeBytes(bytesOf(field.length));
      out.writeBytes(field);
    }
    out.writeBytes(bytesOf(checksum(out.toByteArray(), out.size())));
    return out.toByteArray();
  }

  /**
   * Returns the file's byte strings, of which there is at least one. The directory and the name are
   * used only in the error message.
   */
  static List<byte[]> decode(byte[] bytes, Object directory, String name) throws IOException {
    int end = bytes.length - Integer.BYTES;
    if (end <= 0 || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes, end)) {
      throw StoreErrors.damaged(directory, "the file '" + name + "' fails its checksum", null);
    }
    List<byte[]> fields = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(bytes, 0, end); in.hasRemaining(); ) {
      byte[] field = new byte[in.getInt()];
      in.get(field);
      fields.add(field);
    }
    return fields;
  }

  private static byte[] bytesOf(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
