package io.pekkoraft.coordination;

import io.pekkoraft.coordination.Wishes.Instance;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The answer of the coordination group's leader to a {@link Ping}. A <em>name</em> identifies a
 * singleton or a lease.
 *
 * @param session the recipient; a later process at the same address must ignore the pong
 * @param term the leader's term
 * @param counter a number that increases with each pong of a term. It starts at the {@link
 *     #firstCounter} of the group's epoch
 * @param echoNanos the {@link Ping#sentNanos} of the answered ping
 * @param provenAgeNanos the time since the leader sent the last heartbeat that a majority
 *     acknowledged
 * @param leaseNanos the duration of the leader's lease, counted from that heartbeat
 * @param knownRevision the latest revision of the session's {@link Wishes} that the leader has
 *     received, or 0
 * @param held the names that the {@link CoordinationTable} lists as granted to the session
 * @param refused the requested leases that have other holders
 * @param undecided the names with a pending assignment to this session
 * @param instances the locations of the singletons that the session watches, with an empty path if
 *     no instance is available. Singletons whose location the leader does not know yet are omitted
 */
@InternalApi
public record Pong(
    SessionId session,
    long term,
    long counter,
    long echoNanos,
    long provenAgeNanos,
    long leaseNanos,
    long knownRevision,
    List<Held> held,
    List<Refusal> refused,
    List<String> undecided,
    List<Instance> instances)
    implements CoordinationMessage {

  /**
   * The number of low bits of the counter that count the microseconds since the leader's election.
   * They suffice for a term that lasts eight years.
   */
  private static final int COUNTER_BITS = 48;

  /**
   * The mask of the epoch hash in the counter's high bits. It has 14 bits, because the wire format
   * limits a counter to 62 bits.
   */
  private static final long EPOCH_MASK = (1 << 14) - 1;

  /**
   * Copies the lists.
   *
   * @throws IllegalArgumentException if an age or a duration is negative
   */
  public Pong {
    if (provenAgeNanos < 0 || leaseNanos < 0) {
      throw new IllegalArgumentException(
          "negative duration: age " + provenAgeNanos + " ns, lease " + leaseNanos + " ns");
    }
    held = List.copyOf(held);
    refused = List.copyOf(refused);
    undecided = List.copyOf(undecided);
    instances = List.copyOf(instances);
  }

  /**
   * A grant that the session holds.
   *
   * @param validNanos the lease duration from the ping's send time, or 0 for a chained lease, which
   *     ends with the leader's lease
   * @param handOver true if the session should stop the singleton and release its name
   */
  public record Held(String name, long token, String owner, long validNanos, boolean handOver) {
    /**
     * @throws IllegalArgumentException if the duration is negative
     */
    public Held {
      if (validNanos < 0) {
        throw new IllegalArgumentException("negative lease duration: " + validNanos + " ns");
      }
    }
  }

  /** A requested lease that has another holder. */
  public record Refusal(String name, String heldBy) {}

  /**
   * Returns the first counter value of an epoch. The value's high bits hold a hash of the epoch.
   * The hash distinguishes two restores of the same backup, which use the same terms.
   */
  static long firstCounter(long epoch) {
    return (Long.hashCode(epoch) & EPOCH_MASK) << COUNTER_BITS;
  }

  /** Returns true if the counter contains the hash of this epoch. */
  public boolean showsEpoch(long epoch) {
    return counter >>> COUNTER_BITS == firstCounter(epoch) >>> COUNTER_BITS;
  }

  /** Returns false if the counters contain different epoch hashes. */
  boolean mayShareEpochWith(Pong other) {
    return counter >>> COUNTER_BITS == other.counter >>> COUNTER_BITS;
  }

  /** Compares by term, and then by counter. */
  boolean isNewerThan(long otherTerm, long otherCounter) {
    return term != otherTerm ? term > otherTerm : counter > otherCounter;
  }
}
