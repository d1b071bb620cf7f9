/**
 * Tests of groups, clients, structures, singletons and leases in simulated actor systems, under
 * faults.
 */
@NullMarked
package io.pekkoraft.simulated;

import org.jspecify.annotations.NullMarked;
