package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.LogEntry;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Lets a few commands into a log that is full because the state cannot be written, since only a
 * command can repair that state. Each command costs time: a tenth of a second, and up to ten
 * seconds more for its size. Small commands may run further into debt, so that large ones cannot
 * keep them out.
 */
final class Trickle {
  private static final long COMMAND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long BYTE_NANOS = TimeUnit.MICROSECONDS.toNanos(10);
  private static final int MOST_CHARGED_BYTES = 1_000_000;
  private static final int SMALL_BYTES = 4096;
  private static final long CREDIT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private long debtNanos;
  private long lookedNanos;

  /** Whether a leader appends a command of this size. */
  boolean admits(int bytes, long nowNanos) {
    payOff(nowNanos);
    boolean admits = bytes <= SMALL_BYTES ? debtNanos < CREDIT_NANOS : debtNanos == 0;
    debtNanos += admits ? costNanos(bytes) : 0;
    return admits;
  }

  /** Whether a follower takes these entries. It pays half, so that it keeps up with its leader. */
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
    debtNanos = debtNanos == 0 ? 0 : Math.max(0, debtNanos - (nowNanos - lookedNanos));
    lookedNanos = nowNanos;
  }

  private static long costNanos(int bytes) {
    return COMMAND_NANOS + BYTE_NANOS * Math.min(bytes, MOST_CHARGED_BYTES);
  }
}
