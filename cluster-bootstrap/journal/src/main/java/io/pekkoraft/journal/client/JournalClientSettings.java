package io.pekkoraft.journal.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The settings of a {@link JournalClient}.
 *
 * @param timeout how long a request, or each step of a multi-step request, is retried
 * @param maxCommandBytes the maximum size of a command. A command that consists of a single write
 *     of events may be larger
 * @param maxEventsCommandBytes the maximum size of a command that consists of a single write of
 *     events. It is the largest size that the group accepts
 * @param maxWaitingBytes how many bytes of writes may be pending before further writes fail.
 *     Requests to save or delete a snapshot already fail at half of this limit. A new snapshot is
 *     also rejected while the total size of the snapshots being saved is at least this limit
 * @param commandsInFlight how many commands may be in flight. Further writes are queued
 * @param fenceByRecovery whether {@link JournalClient#open} fences the previous writer of the
 *     persistence id, so that its later writes are refused
 */
public record JournalClientSettings(
    Duration timeout,
    int maxCommandBytes,
    int maxEventsCommandBytes,
    long maxWaitingBytes,
    int commandsInFlight,
    boolean fenceByRecovery) {

  public JournalClientSettings {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("the journal's timeout must be positive: " + timeout);
    }
    if (maxCommandBytes < 1 || maxWaitingBytes < 1 || commandsInFlight < 1) {
      throw new IllegalArgumentException("the journal's limits must be positive");
    }
    timeout = Collections.min(List.of(timeout, Duration.ofDays(30)));
  }

  /** Creates settings with the same limit for all commands. */
  public JournalClientSettings(
      Duration timeout,
      int maxCommandBytes,
      long maxWaitingBytes,
      int commandsInFlight,
      boolean fenceByRecovery) {
    this(
        timeout,
        maxCommandBytes,
        maxCommandBytes,
        maxWaitingBytes,
        commandsInFlight,
        fenceByRecovery);
  }

  /**
   * Creates settings with the given timeout and command size, and with defaults for everything
   * else.
   */
  public static JournalClientSettings of(Duration timeout, int maxCommandBytes) {
    return new JournalClientSettings(timeout, maxCommandBytes, 64L << 20, 2, true);
  }
}
