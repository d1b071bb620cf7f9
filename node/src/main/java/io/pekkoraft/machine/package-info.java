/**
 * The code that runs on the state machine's thread: applying commands, the replicated tables of
 * sessions, timers and effects, and writing snapshots. Start at {@link
 * io.pekkoraft.machine.Applier}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.machine;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
