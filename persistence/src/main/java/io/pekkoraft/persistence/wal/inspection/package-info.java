/**
 * Access to a write-ahead log that no process has open. {@link
 * io.pekkoraft.persistence.wal.inspection.LogInspection} reads such a log without changing it, and
 * {@link io.pekkoraft.persistence.wal.inspection.OfflineLog} writes a new one.
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence.wal.inspection;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
