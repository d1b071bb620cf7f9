/**
 * Disaster recovery: builds a new group from the data directories that are left after the majority
 * was lost. Start at {@link io.pekkoraft.cluster.recovery.LostGroup}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.recovery;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
