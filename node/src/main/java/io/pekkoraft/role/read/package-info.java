/**
 * Reads that add no entry to the log: ReadIndex, lease reads and bounded staleness (thesis 6.4).
 * Start at {@link io.pekkoraft.role.read.LeaderReads}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.read;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
