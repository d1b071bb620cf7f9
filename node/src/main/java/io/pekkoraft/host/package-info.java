/**
 * Runs members in an actor system. {@link io.pekkoraft.host.RaftNode} starts the actor whose
 * behaviours are the roles, and connects it to the transport, the log, the timers and the state
 * machine.
 */
@InternalApi
@NullMarked
package io.pekkoraft.host;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
