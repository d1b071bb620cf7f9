package io.pekkoraft.role.read;

import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.rules.ClockDrift;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An upper bound on the age of this member's state. The leader proves it: its commit index at the
 * time when a majority last confirmed its leadership covers all that had been answered until then.
 * A follower knows that time on its own clock, because the leader echoes the follower's latest
 * clock reading, which was taken before the leader's message was sent.
 */
final class Freshness {

  /** A state with {@code index} has all that was answered up to then, by this member's clock. */
  private record Proof(long index, long atNanos) {}

  /** In place of an index. */
  static final long UNKNOWN = -1;

  private static final long OLDEST_IN_SLEEP_NANOS = 1_000_000_000;

  private final NodeContext node;
  private final LongSupplier reached;
  private @Nullable Proof newest;

  /** Of an entry that is not here yet; until it is, no other one is looked at. */
  private @Nullable Proof coming;

  private @Nullable Long pausedNanos;

  /**
   * @param reached the last entry that the state holds, or will hold before anything is read
   */
  Freshness(NodeContext node, LongSupplier reached) {
    this.node = node;
    this.reached = reached;
  }

  void proven(long index, long atNanos) {
    look();
    if (coming == null) {
      coming = new Proof(index, atNanos);
      look();
    }
  }

  private void look() {
    Proof next = coming;
    if (next != null && next.index() <= reached.getAsLong()) {
      coming = null;
      if (newest == null || next.atNanos() - newest.atNanos() > 0) {
        newest = next;
      }
    }
  }

  /**
   * The age does not grow from now on. The result then proves nothing, so no read may use it.
   *
   * <p>A group sleeps only when each member has applied everything. A high age then comes from late
   * messages, and would keep the member from being ready for its whole sleep, so it is cut.
   */
  void pause() {
    long now = node.monotonicNanos();
    pausedNanos = now;
    look();
    Proof proof = newest;
    if (proof != null && now - proof.atNanos() > OLDEST_IN_SLEEP_NANOS) {
      newest = new Proof(proof.index(), now - OLDEST_IN_SLEEP_NANOS);
    }
  }

  /** The age grows again, from where it was at {@link #pause}. */
  void resume() {
    Proof proof = newest;
    if (proof != null && pausedNanos != null) {
      newest = new Proof(proof.index(), proof.atNanos() + (node.monotonicNanos() - pausedNanos));
    }
    pausedNanos = null;
  }

  /**
   * The entry whose state holds all that was answered until {@code age} ago, whatever the clocks
   * are within the drift bound; or {@link #UNKNOWN}.
   */
  long indexNoOlderThan(Duration age) {
    Duration oldest = age();
    Proof proof = newest;
    return proof != null && oldest != null && oldest.compareTo(age) <= 0 ? proof.index() : UNKNOWN;
  }

  /**
   * How old the state is at most, whatever the clocks are within the drift bound; null: unknown.
   */
  @Nullable Duration age() {
    look();
    Proof proof = newest;
    if (proof == null) {
      return null;
    }
    long elapsed = (pausedNanos == null ? node.monotonicNanos() : pausedNanos) - proof.atNanos();
    return Duration.ofNanos(ClockDrift.atMostNanos(elapsed, node.settings().driftBound()));
  }
}
