/**
 * Connects {@code io.pekkoraft.downing} to Pekko: the actors of the arbiter and of the node, and
 * the plug-ins that {@code pekko-raft-cluster.conf} names. Start at {@link
 * io.pekkoraft.downing.actor.Downing}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.downing.actor;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
