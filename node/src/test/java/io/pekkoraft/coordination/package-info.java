/** Deterministic tests of the coordination protocol on a virtual clock. */
@NullMarked
package io.pekkoraft.coordination;

import org.jspecify.annotations.NullMarked;
