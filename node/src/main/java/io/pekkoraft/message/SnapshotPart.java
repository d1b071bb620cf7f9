package io.pekkoraft.message;

import io.pekkoraft.log.SnapshotDescriptor;
import java.util.zip.CRC32C;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The reply to {@link SnapshotWanted}, which carries a part of a snapshot. The message's term is at
 * least the term in which the snapshot's entries were committed.
 *
 * @param snapshot the snapshot, or null if the sender has none that is recent enough. A descriptor
 *     that names no file means that the snapshot is still being written
 * @param bytes the part, which is shared and not copied. An empty part of a non-empty snapshot
 *     means that the sender cannot read the snapshot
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

  /** Returns the reply of a member that has no suitable snapshot yet. */
  public static SnapshotPart none(long term) {
    return new SnapshotPart(term, null, 0, NO_BYTES, 0);
  }

  /**
   * Returns the reply of a member that is still writing the snapshot.
   *
   * @param progress a number that grows as the writing advances, if the sender can measure its
   *     progress
   */
  public static SnapshotPart writing(long term, SnapshotDescriptor snapshot, long progress) {
    return new SnapshotPart(term, snapshot.withoutState(), progress, NO_BYTES);
  }

  /** Returns whether the bytes match the checksum. */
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
