/**
 * The in-memory index that says where each live (not deleted) event is stored. Start at {@link
 * io.pekkoraft.persistence.wal.index.WalIndex}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.persistence.wal.index;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
