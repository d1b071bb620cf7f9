/**
 * Backup files, and the schedule that writes them. Start at {@link
 * io.pekkoraft.cluster.backup.BackupSchedule}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.backup;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
