/**
 * The states that simulated members replicate: a running hash, or an application's state machine.
 * Start with {@link io.pekkoraft.testkit.workload.SimulatedState}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.workload;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
