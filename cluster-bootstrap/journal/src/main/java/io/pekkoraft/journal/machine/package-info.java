/**
 * The state machine of the replicated journal, which keeps events, snapshots and durable states in
 * an ordered store. Start at {@link io.pekkoraft.journal.machine.JournalMachine}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.machine;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
