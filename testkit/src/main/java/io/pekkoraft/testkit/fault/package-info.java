/**
 * The faults of the protocol simulator. Each kind of fault is one method. The faults affect the
 * network, processes, disks, clocks and clients, or inject forged messages. {@link
 * io.pekkoraft.testkit.fault.StepKind} lists the faults, which act on the group through {@link
 * io.pekkoraft.testkit.fault.World}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fault;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
