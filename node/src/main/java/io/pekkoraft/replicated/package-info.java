/**
 * Replicated state with commands, replies and snapshots in the application's own types. Start with
 * {@link io.pekkoraft.replicated.Replicated}, which defines a state, and {@link
 * io.pekkoraft.replicated.ReplicatedRef}, which sends commands and queries to it.
 */
@NullMarked
package io.pekkoraft.replicated;

import org.jspecify.annotations.NullMarked;
