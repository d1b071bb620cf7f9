/**
 * Reads the write-ahead log when it is opened. A torn last write is discarded, and damage is
 * reported. Start at {@link io.pekkoraft.persistence.wal.recovery.WalRecovery}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence.wal.recovery;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
