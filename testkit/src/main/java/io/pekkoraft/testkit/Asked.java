package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import java.util.List;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * A request that a {@link NodeUnderTest} has made to its state machine or its storage. The test may
 * answer it by passing the command that each record names to {@link NodeUnderTest#deliver}.
 */
@StableApi
@DoNotInherit
public sealed interface Asked {

  /**
   * Asks the state machine to answer these reads. Answer each by calling its {@code complete}
   * method.
   */
  record Query(List<ClientRequest> reads) implements Asked {}

  /** Asks for a snapshot. Answer with {@code SnapshotTaken} or {@code SnapshotNotTaken}. */
  record TakeSnapshot() implements Asked {}

  /** Asks the state machine to restore a snapshot. Answer with {@code Applied}. */
  record Restore(SnapshotDescriptor snapshot) implements Asked {}

  /** Allows the log that the snapshot covers to be deleted. It needs no answer. */
  record Compact(SnapshotDescriptor snapshot) implements Asked {}

  /** Asks for log entries from the disk. Answer with {@code LogRead}. */
  record ReadLog(long firstIndex, long maxBytes) implements Asked {}

  /** Asks for a part of a snapshot to send to a follower. Answer with {@code SnapshotPartRead}. */
  record ReadPart(NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes)
      implements Asked {}

  /** Asks to store a received part of a snapshot. Answer with {@code SnapshotPartStored}. */
  record StorePart(SnapshotDescriptor snapshot, long offset, Bytes bytes) implements Asked {}
}
