package io.pekkoraft.role.read;

import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.rules.ClockDrift;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An upper bound on the age of this member's state. The bound rests on a <em>proof</em> from the
 * leader, which consists of a commit index and a time. The time is when a majority last confirmed
 * the leadership, and the index covers all writes that were completed before then. The leader
 * expresses the time on the follower's clock, using the clock reading in the follower's latest
 * reply.
 */
final class Freshness {

  /**
   * The state at {@code index} includes all writes completed before {@code atNanos}, on this
   * member's clock.
   */
  private record Proof(long index, long atNanos) {}

  /** Returned instead of an index if no proof is recent enough. */
  static final long UNKNOWN = -1;

  private static final long MAX_AGE_ASLEEP_NANOS = 1_000_000_000;

  private final NodeContext node;
  private final LongSupplier reached;
  private @Nullable Proof newest;

  /**
   * A proof for an index that the state has not reached yet. Newer proofs are ignored meanwhile.
   */
  private @Nullable Proof pending;

  private @Nullable Long pausedNanos;

  /**
   * @param reached supplies the last index that a read would see
   */
  Freshness(NodeContext node, LongSupplier reached) {
    this.node = node;
    this.reached = reached;
  }

  void proven(long index, long atNanos) {
    adoptPendingProof();
    if (pending == null) {
      pending = new Proof(index, atNanos);
      adoptPendingProof();
    }
  }

  private void adoptPendingProof() {
    Proof next = pending;
    if (next != null && next.index() <= reached.getAsLong()) {
      pending = null;
      if (newest == null || next.atNanos() - newest.atNanos() > 0) {
        newest = next;
      }
    }
  }

  /**
   * Freezes the age while the member sleeps, because an idle group that sleeps sends no heartbeats.
   * The age is then no longer a true bound, so reads must not use it.
   *
   * <p>The frozen age is also capped. A group sleeps only when all members have applied everything,
   * so the state is current. A high age can then only mean that the latest proof was delayed.
   * Without the cap, the member would fail its readiness check for the whole sleep.
   */
  void pause() {
    long now = node.monotonicNanos();
    pausedNanos = now;
    adoptPendingProof();
    Proof proof = newest;
    if (proof != null && now - proof.atNanos() > MAX_AGE_ASLEEP_NANOS) {
      newest = new Proof(proof.index(), now - MAX_AGE_ASLEEP_NANOS);
    }
  }

  /** Lets the age grow again, from its value at {@link #pause}. */
  void resume() {
    Proof proof = newest;
    if (proof != null && pausedNanos != null) {
      newest = new Proof(proof.index(), proof.atNanos() + (node.monotonicNanos() - pausedNanos));
    }
    pausedNanos = null;
  }

  /**
   * Returns an index that covers all writes completed more than {@code age} ago, or {@link
   * #UNKNOWN}. Allows for clock drift.
   */
  long indexNoOlderThan(Duration age) {
    Duration oldest = age();
    Proof proof = newest;
    return proof != null && oldest != null && oldest.compareTo(age) <= 0 ? proof.index() : UNKNOWN;
  }

  /** Returns the maximum age of the state, allowing for clock drift, or null if it is unknown. */
  @Nullable Duration age() {
    adoptPendingProof();
    Proof proof = newest;
    if (proof == null) {
      return null;
    }
    long elapsed = (pausedNanos == null ? node.monotonicNanos() : pausedNanos) - proof.atNanos();
    return Duration.ofNanos(ClockDrift.atMostNanos(elapsed, node.settings().driftBound()));
  }
}
