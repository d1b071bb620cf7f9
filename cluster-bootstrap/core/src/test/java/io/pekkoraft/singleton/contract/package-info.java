/**
 * Runs the same programs on Pekko's singleton and on ours. A result is either the same in each
 * {@code Form}, or a {@code Difference} that the manual lists.
 */
@NullMarked
package io.pekkoraft.singleton.contract;

import org.jspecify.annotations.NullMarked;
