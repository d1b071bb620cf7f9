/**
 * Known bugs, put back into the production code one at a time: the random runs must notice each of
 * them soon, or they would not notice it in the code either. Start with {@link
 * io.pekkoraft.mutants.MutantsTest}; docs/internals/simulation.md says how to write one.
 *
 * <p>These sources are compiled with the tests of both testkit and system-tests. Each module runs
 * the mutants in its own {@code src/test/resources/mutants}.
 */
@NullMarked
package io.pekkoraft.mutants;

import org.jspecify.annotations.NullMarked;
