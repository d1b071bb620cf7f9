/**
 * Ordinary edits of a replicated state. One test plays each edit to learn whether it does harm, and
 * another asks the test kit's compatibility check. Begin with {@code Edits}.
 */
@NullMarked
package io.pekkoraft.edits;

import org.jspecify.annotations.NullMarked;
