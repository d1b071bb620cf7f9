/**
 * Reusable tests that check whether an implementation of Pekko's {@code Lease} interface keeps its
 * contract. Extend {@link io.pekkoraft.testkit.lease.LeaseContract}.
 */
@NullMarked
package io.pekkoraft.testkit.lease;

import org.jspecify.annotations.NullMarked;
