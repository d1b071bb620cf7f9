/** The examples of {@code docs/replicated-state.md}, and the tests that run them. */
@NullMarked
package io.pekkoraft.replicated.example;

import org.jspecify.annotations.NullMarked;
