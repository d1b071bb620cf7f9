/**
 * The invariants that several packages check. Each is defined here once, with its name and its
 * condition. They have three sources of data. The package {@code invariant} reads the memory of
 * simulated members, our own tests read the disks and messages of whole actor systems, and {@code
 * incident} reads flight records.
 *
 * <p>An invariant that only one of those packages can check is defined in that package.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.safety;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
