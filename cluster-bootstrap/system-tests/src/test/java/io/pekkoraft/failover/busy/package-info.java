/** Processes in which our singleton and Pekko's get the same jobs, and suffer the same faults. */
@NullMarked
package io.pekkoraft.failover.busy;

import org.jspecify.annotations.NullMarked;
