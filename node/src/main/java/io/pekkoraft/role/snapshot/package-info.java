/**
 * Log compaction, and the snapshots that members fetch from each other (Raft 7). Start at {@link
 * io.pekkoraft.role.snapshot.LogCompaction}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.snapshot;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
