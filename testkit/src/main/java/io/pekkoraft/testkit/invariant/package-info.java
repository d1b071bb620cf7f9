/**
 * The invariants that the protocol simulator checks in every run. Start with {@link
 * io.pekkoraft.testkit.invariant.Invariants}; docs/internals/simulation.md explains the names of
 * the invariants.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.invariant;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
