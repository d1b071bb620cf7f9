package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.LogEntry;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Rate-limits commands while the log is full because no snapshot can be written. Snapshots fail in
 * this way if the state machine's code throws while it writes the current state. Some commands must
 * get through, because only a command can repair that state. Reserving log space for the repair
 * would not work, because ordinary commands would use up the reserve.
 *
 * <p>Each command adds to a debt that is measured in time and shrinks as time passes. A command
 * adds 100 ms, plus up to ten seconds depending on its size. Only small commands are admitted while
 * there is a debt, so that large commands cannot starve the small ones.
 */
final class RepairRateLimit {
  private static final long COMMAND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long BYTE_NANOS = TimeUnit.MICROSECONDS.toNanos(10);
  private static final int MAX_CHARGED_BYTES = 1_000_000;
  private static final int SMALL_BYTES = 4096;
  private static final long CREDIT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private long debtNanos;
  private long updatedNanos;

  /** Returns whether a leader may append a command of this size. */
  boolean admits(int bytes, long nowNanos) {
    payOff(nowNanos);
    boolean admits = bytes <= SMALL_BYTES ? debtNanos < CREDIT_NANOS : debtNanos == 0;
    debtNanos += admits ? costNanos(bytes) : 0;
    return admits;
  }

  /**
   * Returns whether a follower may accept these entries. A follower incurs only half the debt, so
   * that it can keep up with its leader.
   */
  boolean admits(List<LogEntry> entries, long nowNanos) {
    payOff(nowNanos);
    if (debtNanos >= CREDIT_NANOS) {
      return false;
    }
    for (LogEntry entry : entries) {
      debtNanos = Math.min(2 * CREDIT_NANOS, debtNanos + costNanos(entry.payloadBytes()) / 2);
    }
    return true;
  }

  private void payOff(long nowNanos) {
    debtNanos = debtNanos == 0 ? 0 : Math.max(0, debtNanos - (nowNanos - updatedNanos));
    updatedNanos = nowNanos;
  }

  private static long costNanos(int bytes) {
    return COMMAND_NANOS + BYTE_NANOS * Math.min(bytes, MAX_CHARGED_BYTES);
  }
}
