package io.pekkoraft.journal.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The settings of a {@link JournalClient}.
 *
 * @param timeout how long a request is retried. A request of several steps has it for each step
 * @param maxCommandBytes the size of the largest command that the group takes
 * @param maxWaitingBytes how many bytes of writes may be unanswered before further ones fail.
 *     Changes of snapshots fail at half of it. The snapshots that are being saved have a second
 *     limit of this size, which the last one may exceed
 * @param commandsInFlight how many commands may be unanswered. Further writes gather meanwhile
 * @param fenceByRecovery whether {@link JournalClient#open} takes an id away from its last writer
 */
public record JournalClientSettings(
    Duration timeout,
    int maxCommandBytes,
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

  /** Returns the defaults for all other settings. */
  public static JournalClientSettings of(Duration timeout, int maxCommandBytes) {
    return new JournalClientSettings(timeout, maxCommandBytes, 64L << 20, 2, true);
  }
}
