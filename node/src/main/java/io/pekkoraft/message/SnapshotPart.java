package io.pekkoraft.message;

import io.pekkoraft.log.SnapshotDescriptor;
import java.util.zip.CRC32C;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@link SnapshotWanted}: a part of a snapshot. Its term is at least that of the
 * leader that committed the snapshot's entries.
 *
 * @param snapshot null: there is none yet that goes far enough; without a state: this one is being
 *     written
 * @param bytes shared, not copied; none though the snapshot has some: it cannot be read
 * @param checksum CRC-32C of {@code bytes}
 */
@InternalApi
public record SnapshotPart(
    long term, @Nullable SnapshotDescriptor snapshot, long offset, Bytes bytes, int checksum)
    implements PeerMessage.AboutSnapshots {
  private static final Bytes NO_BYTES = new Bytes(new byte[0]);

  public SnapshotPart(long term, SnapshotDescriptor snapshot, long offset, Bytes bytes) {
    this(term, snapshot, offset, bytes, checksum(bytes));
  }

  /** There is no snapshot to give yet. */
  public static SnapshotPart none(long term) {
    return new SnapshotPart(term, null, 0, NO_BYTES, 0);
  }

  /**
   * The file of this snapshot is being written.
   *
   * @param progress grows while that gets on, if the sender can tell
   */
  public static SnapshotPart writing(long term, SnapshotDescriptor snapshot, long progress) {
    return new SnapshotPart(term, snapshot.withoutState(), progress, NO_BYTES);
  }

  /** Whether the bytes are as they were read. */
  public boolean isWhole() {
    return checksum == checksum(bytes);
  }

  private static int checksum(Bytes bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.array());
    return (int) crc.getValue();
  }

  @Override
  public boolean isBulk() {
    return true;
  }

  @Override
  public long carriedBytes() {
    return bytes.length();
  }
}
