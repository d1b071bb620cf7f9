/**
 * Inspects and administers the replicated journal. Start at {@link
 * io.pekkoraft.journal.admin.JournalAdmin}.
 */
@NullMarked
package io.pekkoraft.journal.admin;

import org.jspecify.annotations.NullMarked;
