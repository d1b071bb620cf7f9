/**
 * Backups, sets of them, and the schedules that write them. Start at {@link
 * io.pekkoraft.cluster.backup.BackupDriver}, which fetches a set from the {@link
 * io.pekkoraft.cluster.backup.BackupSource}s of the members' processes.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.backup;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
