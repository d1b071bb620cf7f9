/**
 * Decides which nodes of a Pekko Cluster may run entities and singletons, and which have to leave.
 * This package has no actors and no clock; {@code io.pekkoraft.downing.actor} runs it.
 *
 * <p>Each node has a {@link io.pekkoraft.downing.NodeAgent}, which reports its view of the Cluster
 * to the {@link io.pekkoraft.downing.Arbiter} at the leader of the coordination group. The arbiter
 * answers with a lease, and records admissions and expulsions in the {@link
 * io.pekkoraft.downing.Roster}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.downing;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
