/**
 * The invariants that several observers check. Each is defined here once, with its name and its
 * condition. Three observers collect the evidence and pass it in: {@code invariant} from the memory
 * of the protocol simulator's members, {@code fullstack.check} from the disks and messages of whole
 * actor systems, and {@code incident} from flight records.
 *
 * <p>An invariant that only one observer can see is written in that observer's own checks.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.safety;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
