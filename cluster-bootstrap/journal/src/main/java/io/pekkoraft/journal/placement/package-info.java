/**
 * Places the journal's partitions on storage nodes. {@code PlacementRule} chooses a move, the
 * {@code Planner} writes it into the {@code PlacementTable}, and the {@code ReplicaKeeper}s of the
 * target, the partition's leader and the source carry it out.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.placement;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
