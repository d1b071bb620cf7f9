package io.pekkoraft.testkit.lease;

import java.time.Duration;
import org.apache.pekko.coordination.lease.javadsl.Lease;

/**
 * Connects a lease implementation to {@link LeaseContract}. It provides two actor systems that get
 * leases from one backend, and it can cut each of them off from that backend. All methods are
 * called on the test's threads, and may block.
 */
public interface LeaseHarness {

  /** One of the two actor systems. */
  enum Side {
    LEFT,
    RIGHT
  }

  /**
   * Returns the lease with this name for this owner. Repeated calls must return the same object.
   */
  Lease lease(Side side, String name, String owner);

  /**
   * Cuts one side off from the backend, in both directions. Its operations get no answer, and its
   * leases expire. The other side must not be affected.
   */
  void cutOff(Side side);

  /** Ends a {@link #cutOff}. Does nothing if the side is not cut off. */
  void reconnect(Side side);

  /**
   * Returns the time after which a lease expires if its owner no longer reaches the backend. For a
   * test it should be a few seconds at most.
   */
  Duration timeToLive();

  /**
   * Returns the time within which {@code acquire} and {@code release} always end. It must be at
   * least a second.
   */
  Duration operationTimeout();
}
