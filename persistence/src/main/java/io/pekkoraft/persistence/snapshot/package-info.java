/**
 * Storage for snapshots and backups. The state machine's bytes are in {@link
 * io.pekkoraft.persistence.snapshot.SnapshotFiles}, and their descriptors are stored through Pekko
 * Persistence.
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence.snapshot;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
