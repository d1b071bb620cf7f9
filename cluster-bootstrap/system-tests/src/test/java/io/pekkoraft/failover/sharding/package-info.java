/** Measures and tests Cluster Sharding with real processes that are killed, frozen and cut off. */
@NullMarked
package io.pekkoraft.failover.sharding;

import org.jspecify.annotations.NullMarked;
