/**
 * Places the journal's partitions on storage nodes. {@code PlacementRule} chooses a move, the
 * {@code Planner} writes it into the {@code PlacementTable}, and {@code ReplicaKeeper}s carry it
 * out. Up to three keepers take part: those on the target node, on the partition's leader and on
 * the source node.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.placement;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
