/**
 * Pauses an actor in its own mailbox. Two kinds of actors are paused in this way. This library's
 * singletons wait for their own lease, and Pekko's sharded entities and Cluster Singletons wait for
 * the node lease.
 */
@InternalApi
@NullMarked
package io.pekkoraft.mailbox;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
