package io.pekkoraft.message;

import io.pekkoraft.log.SnapshotDescriptor;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Asks a member for a part of a snapshot. While the transfer lasts, that member keeps the snapshot
 * and the log entries after it.
 *
 * @param index the index that the snapshot must cover
 * @param snapshot the snapshot that the receiver has described in an earlier reply, or null for any
 *     suitable snapshot
 * @param offset the offset of the requested part
 * @param maxBytes the maximum size of the part, or 0 if the sender fetches the snapshot from a
 *     third member and only asks the receiver to keep its log entries
 */
@InternalApi
public record SnapshotWanted(
    long term, long index, @Nullable SnapshotDescriptor snapshot, long offset, int maxBytes)
    implements PeerMessage.AboutSnapshots {}
