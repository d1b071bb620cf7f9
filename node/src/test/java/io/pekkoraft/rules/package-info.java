/** Unit tests of the rules, many of them based on examples in the Raft paper. */
@NullMarked
package io.pekkoraft.rules;

import org.jspecify.annotations.NullMarked;
