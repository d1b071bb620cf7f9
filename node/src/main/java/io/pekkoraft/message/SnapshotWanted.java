package io.pekkoraft.message;

import io.pekkoraft.log.SnapshotDescriptor;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Asks any member for a part of a snapshot, and to keep that snapshot and the log after it during
 * the transfer.
 *
 * @param index up to here the snapshot has to go, at least
 * @param snapshot as its owner describes it; null for whichever the receiver has
 * @param offset of the part
 * @param maxBytes 0: the sender has it from somebody else, and asks only for the log to be kept
 */
@InternalApi
public record SnapshotWanted(
    long term, long index, @Nullable SnapshotDescriptor snapshot, long offset, int maxBytes)
    implements PeerMessage.AboutSnapshots {}
