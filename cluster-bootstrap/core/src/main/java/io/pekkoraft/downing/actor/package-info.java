/**
 * Connects {@code io.pekkoraft.downing} to Pekko. The package holds the actor that grants node
 * leases (the arbiter), the actor that renews a node's lease (the agent), and the plug-ins that
 * {@code pekko-raft-cluster.conf} names. Start at {@link io.pekkoraft.downing.actor.Downing}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.downing.actor;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
