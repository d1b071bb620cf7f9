/**
 * The faults of the protocol simulator, with one method per kind. They affect the network,
 * processes, disks, clocks and clients, or inject foreign messages. {@link
 * io.pekkoraft.testkit.fault.StepKind} lists the faults, which act on the group through {@link
 * io.pekkoraft.testkit.fault.World}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fault;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
