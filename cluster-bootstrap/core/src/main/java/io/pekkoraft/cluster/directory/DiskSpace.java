package io.pekkoraft.cluster.directory;

import com.typesafe.config.Config;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says whether the volume of a node's data directory is low on space. Safe to use from any thread.
 * Each call asks the file system, and so may block.
 *
 * <p>The disk is low when the free space above the reserve falls below a margin, which is the
 * lesser of 4 GiB and a tenth of the volume. It has room again at a quarter more, so that the
 * answer does not change with every file.
 */
public final class DiskSpace {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);
  private static final String RESERVE = "pekko-raft.persistence.journal.free-space-reserve";
  private static final long LARGEST_MARGIN_BYTES = 4L << 30;

  /**
   * One look at the disk.
   *
   * @param freeBytes includes the reserve
   * @param neededBytes with less free space than this, the disk becomes low or stays low
   */
  public record Reading(long freeBytes, long neededBytes) {
    public boolean isLow() {
      return freeBytes < neededBytes;
    }
  }

  private final Storage files;
  private final long reserveBytes;
  private Reading last = new Reading(Long.MAX_VALUE, 0);

  public DiskSpace(Storage files, Config config) {
    this.files = files;
    this.reserveBytes = config.getBytes(RESERVE);
  }

  public boolean isLow() {
    return read().isLow();
  }

  /** Returns the previous reading if the file system does not answer. */
  public synchronized Reading read() {
    try {
      long margin = Math.min(LARGEST_MARGIN_BYTES, files.totalBytes() / 10);
      long needed = reserveBytes + (last.isLow() ? margin + margin / 4 : margin);
      last = new Reading(files.usableBytes(), needed);
    } catch (IOException failure) {
      LOG.debug("The free space of [{}] is unknown", files.describe(), failure);
    }
    return last;
  }
}
