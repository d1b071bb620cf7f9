/**
 * Reads the write-ahead log when it is opened, and tells a torn write, which is cut off, from
 * damage, which is reported. Start at {@link io.pekkoraft.persistence.wal.recovery.WalRecovery}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence.wal.recovery;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
