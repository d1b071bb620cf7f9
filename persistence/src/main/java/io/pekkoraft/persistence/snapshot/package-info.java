/**
 * Storage for snapshots and backups. {@link io.pekkoraft.persistence.snapshot.SnapshotFiles} stores
 * the state machine's bytes. Each snapshot also has a small descriptor that refers to its file and
 * is stored through Pekko Persistence.
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence.snapshot;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
