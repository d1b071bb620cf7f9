/**
 * The protocol simulator. It consists of an event queue on virtual time, and the members, links,
 * disks and clocks that the queue drives. Start with {@link io.pekkoraft.testkit.engine.Simulator}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.engine;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
