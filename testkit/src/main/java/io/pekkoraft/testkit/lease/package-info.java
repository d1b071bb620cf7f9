/**
 * A reusable test of the contract of Pekko's {@code Lease} interface, for any implementation.
 * Extend {@link io.pekkoraft.testkit.lease.LeaseContract}.
 */
@NullMarked
package io.pekkoraft.testkit.lease;

import org.jspecify.annotations.NullMarked;
