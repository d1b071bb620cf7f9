/**
 * Sends the requests of one actor system to the journal's group. Start at {@link
 * io.pekkoraft.journal.client.JournalClient}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.client;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
