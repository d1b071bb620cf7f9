package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The file with the hashes of a member's results, beside its snapshots. Records are appended and
 * never flushed, so a power loss leaves some first records, which describe an earlier moment. Only
 * the removal of outdated records is made durable. Not thread-safe.
 */
@InternalApi
public final class ResultFile {
  public static final String FILE = "RESULTS";

  private static final int FORMAT = 1;
  private static final int FRAME_BYTES = 12;

  /**
   * @param replaces whether the earlier records are outdated
   */
  public record Change(boolean replaces, ByteBuffer record) {}

  private final Storage directory;
  private ByteArrayOutputStream pending = new ByteArrayOutputStream(0);
  private List<ByteBuffer> found = new ArrayList<>();
  private long length;
  private boolean isOutdated;

  /** Reads the records up to the first damaged one. An unreadable file has none. Blocks. */
  ResultFile(Storage directory) {
    this.directory = directory;
    try (StorageFile file = directory.openForReading(FILE)) {
      byte[] bytes = new byte[(int) Math.min(file.size(), 1 << 30)];
      parse(bytes, file.read(0, bytes, 0, bytes.length));
    } catch (IOException missingOrUnreadable) {
      found.clear();
    }
  }

  private void parse(byte[] content, int read) {
    ByteBuffer bytes = ByteBuffer.wrap(content, 0, read);
    int at = 0;
    while (bytes.limit() - at >= FRAME_BYTES && bytes.getInt(at) == FORMAT) {
      int size = bytes.getInt(at + 4);
      if (size < 0
          || size > bytes.limit() - at - FRAME_BYTES
          || bytes.getInt(at + 8) != SnapshotTrailer.crc(content, at + FRAME_BYTES, size)) {
        break;
      }
      found.add(bytes.slice(at + FRAME_BYTES, size));
      at += FRAME_BYTES + size;
    }
    length = at;
  }

  /** Returns the records that the file had when it was opened, and forgets them. */
  public List<ByteBuffer> takeRecords() {
    List<ByteBuffer> records = found;
    found = List.of();
    return records;
  }

  /** Queues a change for {@link #write}. */
  public void add(Change change) {
    if (change.replaces()) {
      isOutdated = true;
      pending = new ByteArrayOutputStream(0);
    }
    byte[] record = new byte[change.record().remaining()];
    change.record().get(0, record);
    ByteBuffer frame = ByteBuffer.allocate(FRAME_BYTES).putInt(FORMAT).putInt(record.length);
    pending.writeBytes(frame.putInt(SnapshotTrailer.crc(record, 0, record.length)).array());
    pending.writeBytes(record);
  }

  /** Writes the queued changes. After an exception they are still queued. Blocks. */
  public void write() throws IOException {
    if (pending.size() == 0) {
      return;
    }
    if (isOutdated && directory.list().contains(FILE)) {
      directory.delete(FILE);
      directory.syncDirectory();
    }
    length = isOutdated ? 0 : length;
    try (StorageFile file = isOutdated ? directory.create(FILE) : directory.open(FILE)) {
      isOutdated = false;
      file.write(length, pending.toByteArray(), 0, pending.size());
    }
    length += pending.size();
    pending = new ByteArrayOutputStream(0);
  }
}
