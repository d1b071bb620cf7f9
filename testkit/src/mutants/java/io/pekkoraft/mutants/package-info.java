/**
 * Puts known bugs into the production code, one at a time, and checks that the random tests find
 * each of them quickly. Start with {@link io.pekkoraft.mutants.MutantsTest};
 * docs/internals/simulation.md says how to write a mutant.
 *
 * <p>These sources are compiled with the tests of both testkit and system-tests. Each module runs
 * the mutants in its own {@code src/test/resources/mutants}.
 */
@NullMarked
package io.pekkoraft.mutants;

import org.jspecify.annotations.NullMarked;
