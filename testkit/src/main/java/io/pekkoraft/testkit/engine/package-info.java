/**
 * The protocol simulator: an event queue on virtual time, and members, links, disks and clocks that
 * run on it. Start with {@link io.pekkoraft.testkit.engine.Simulator}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.engine;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
