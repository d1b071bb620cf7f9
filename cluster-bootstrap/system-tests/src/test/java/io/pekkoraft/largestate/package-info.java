/**
 * Groups of processes with large states. Start with {@link io.pekkoraft.largestate.LargeStateIT}.
 */
@NullMarked
package io.pekkoraft.largestate;

import org.jspecify.annotations.NullMarked;
