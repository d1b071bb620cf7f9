/**
 * A replicated journal for Pekko Persistence. Entities use it through Pekko's own interfaces, once
 * {@code pekko-raft-journal.conf} is included. {@link io.pekkoraft.journal.RaftJournal} is its
 * extension.
 */
@NullMarked
package io.pekkoraft.journal;

import org.jspecify.annotations.NullMarked;
