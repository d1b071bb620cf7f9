/**
 * Runs the groups of the replicated journal in a process. Start at {@link
 * io.pekkoraft.journal.group.JournalGroup}, which is the journal's system service.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.group;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
