/**
 * Maps, counters, references, locks, semaphores and leader latches that several processes share.
 * Start with {@link io.pekkoraft.structures.RaftStructures}. The state machine that stores them is
 * {@link io.pekkoraft.structures.Structures}.
 */
@NullMarked
package io.pekkoraft.structures;

import org.jspecify.annotations.NullMarked;
