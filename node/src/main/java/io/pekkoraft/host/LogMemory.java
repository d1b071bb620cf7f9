package io.pekkoraft.host;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap that the logs of all groups in a process share: {@code
 * pekko-raft.total-retained-log-bytes}. A log may take what the others leave, and an equal part in
 * any case. So a member never has to wait for another one. When the total is exceeded, the members
 * that have more than an equal part see their limit fall, and cut their logs. Safe to use from any
 * thread.
 */
final class LogMemory {
  private static final String TOTAL = "pekko-raft.total-retained-log-bytes";
  private static final String OF_GROUP = "pekko-raft.retained-log-bytes";

  /** By default, so many groups can have all of their own limit at once. */
  private static final int AUTO_GROUPS = 8;

  /** As good as no limit, and small multiples of it do not overflow. */
  private static final long MOST_BYTES = 1L << 56;

  private final long totalBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private int members;
  private volatile long equalPartBytes;

  LogMemory(long totalBytes) {
    this.totalBytes = Math.min(totalBytes, MOST_BYTES);
  }

  /**
   * @throws ConfigException naming the key that is out of range
   */
  static LogMemory from(Config config) {
    if (config.getString(TOTAL).equals("auto")) {
      return new LogMemory(AUTO_GROUPS * Math.min(config.getBytes(OF_GROUP), MOST_BYTES));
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

  /** Adds a member, which counts until it closes its share. */
  Share open() {
    count(1);
    return new Share();
  }

  private synchronized void count(int more) {
    members += more;
    equalPartBytes = Math.max(1, totalBytes / Math.max(1, members));
  }

  /** One member's use of the memory. Only the member's actor reports, and any thread may close. */
  final class Share {
    private volatile long ownBytes;
    private boolean isClosed;

    private Share() {}

    /** {@link io.pekkoraft.role.context.NodePorts#logAllowance}. */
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

    /** To be called once. */
    synchronized void close() {
      report(0);
      isClosed = true;
      count(-1);
    }
  }
}
