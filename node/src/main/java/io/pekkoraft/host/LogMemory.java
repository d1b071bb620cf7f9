package io.pekkoraft.host;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that the logs of all groups in a process share: {@code
 * pekko-raft.total-retained-log-bytes}. Each log is guaranteed an equal share, so no member waits
 * for another. A log may also use memory that the other logs leave free. When the total is
 * exceeded, the members that use more than their share get a lower limit and trim their logs.
 * Thread-safe.
 */
final class LogMemory {
  private static final String TOTAL = "pekko-raft.total-retained-log-bytes";
  private static final String OF_GROUP = "pekko-raft.retained-log-bytes";

  /** The default total is this multiple of the limit for one group. */
  private static final int AUTO_GROUPS = 8;

  /** Effectively unlimited, but low enough that small multiples do not overflow. */
  private static final long MAX_BYTES = 1L << 56;

  private final long totalBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private int members;
  private volatile long equalPartBytes;

  LogMemory(long totalBytes) {
    this.totalBytes = Math.min(totalBytes, MAX_BYTES);
  }

  /**
   * @throws ConfigException naming the key that is out of range
   */
  static LogMemory from(Config config) {
    if (config.getString(TOTAL).equals("auto")) {
      return new LogMemory(AUTO_GROUPS * Math.min(config.getBytes(OF_GROUP), MAX_BYTES));
    }
    String advice = "give a size above 0, such as 256 MiB, or auto";
    long bytes;
    try {
      bytes = config.getBytes(TOTAL);
    } catch (ConfigException.BadValue | ConfigException.WrongType noSize) {
      throw new ConfigException.BadValue(config.getValue(TOTAL).origin(), TOTAL, advice, noSize);
    }
    if (bytes <= 0) {
      throw new ConfigException.BadValue(config.getValue(TOTAL).origin(), TOTAL, advice);
    }
    return new LogMemory(bytes);
  }

  /** Adds a member and returns its share. The member is counted until that share is closed. */
  Share open() {
    count(1);
    return new Share();
  }

  private synchronized void count(int more) {
    members += more;
    equalPartBytes = Math.max(1, totalBytes / Math.max(1, members));
  }

  /** One member's memory usage. Only the member's actor updates it, but any thread may close it. */
  final class Share {
    private volatile long ownBytes;
    private boolean isClosed;

    private Share() {}

    /** Implements {@link io.pekkoraft.role.context.NodePorts#logAllowance}. */
    long allowance(long logBytes, int multiple) {
      if (logBytes != ownBytes) {
        report(logBytes);
      }
      long ofOthers = usedBytes.get() - ownBytes;
      return Math.max(multiple * equalPartBytes, multiple * totalBytes - ofOthers);
    }

    private synchronized void report(long logBytes) {
      if (!isClosed) {
        usedBytes.addAndGet(logBytes - ownBytes);
        ownBytes = logBytes;
      }
    }

    /** Releases this share of the memory. Must be called only once. */
    synchronized void close() {
      report(0);
      isClosed = true;
      count(-1);
    }
  }
}
