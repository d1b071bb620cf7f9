/**
 * Runs the protocol of {@link io.pekkoraft.coordination} in an actor system: {@code SessionActor}
 * drives the session of a process, and {@code CoordinatorActor} runs the leader's side. Start at
 * {@link io.pekkoraft.coordination.actor.Coordination}.
 *
 * <p>The protocol itself is in the module {@code node}, so that the test kit can simulate it. These
 * classes cannot move to that module, because they implement {@link io.pekkoraft.session.Session},
 * which is released in the jar of this module.
 */
@InternalApi
@NullMarked
package io.pekkoraft.coordination.actor;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
