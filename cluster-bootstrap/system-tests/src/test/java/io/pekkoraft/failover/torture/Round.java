package io.pekkoraft.failover.torture;

import java.time.Duration;
import java.util.Locale;

/**
 * The result of one round of {@link Torture}, which injects one fault.
 *
 * @param host the id of the node that ran the singleton instance before the fault
 * @param led true if that node led the group
 * @param time how long the fault lasted
 * @param movedTo the id of the node where the next instance started; empty if the singleton did not
 *     move
 * @param takeoverNanos the time from the fault until the next instance started; 0 if none did
 * @param terms by how much the Raft term rose during the round
 */
record Round(
    int number,
    Kind kind,
    String host,
    boolean led,
    Duration time,
    String movedTo,
    long takeoverNanos,
    long terms) {

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%4d  %-17s %s%s  %5d ms   %-22s term +%d",
        number,
        kind.id(),
        host,
        led ? " leads" : "      ",
        time.toMillis(),
        movedTo.isEmpty() ? "stayed" : "to " + movedTo + " in " + takeoverNanos / 1_000_000 + " ms",
        terms);
  }
}
