/** The examples of the pages about the journal. */
@NullMarked
package io.pekkoraft.journal.example;

import org.jspecify.annotations.NullMarked;
