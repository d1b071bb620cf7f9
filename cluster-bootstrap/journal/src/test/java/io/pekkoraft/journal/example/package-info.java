/** Runs the examples in the journal's documentation. */
@NullMarked
package io.pekkoraft.journal.example;

import org.jspecify.annotations.NullMarked;
