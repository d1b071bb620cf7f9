/**
 * Runs the same programs on Pekko's singleton and on ours. Each result must be the same for every
 * {@code Form} of singleton, unless the manual lists it as a {@code Difference}.
 */
@NullMarked
package io.pekkoraft.singleton.contract;

import org.jspecify.annotations.NullMarked;
