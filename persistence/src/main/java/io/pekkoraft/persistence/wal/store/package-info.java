/**
 * The open write-ahead log, without actors. Start at {@link
 * io.pekkoraft.persistence.wal.store.WalStore}; {@code WalWriter} is the write path, and {@code
 * Housekeeping} drops old segments.
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence.wal.store;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
