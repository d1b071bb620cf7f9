/** Persistent entities on the replicated journal, as an application runs them. */
@NullMarked
package io.pekkoraft.journal.entities;

import org.jspecify.annotations.NullMarked;
