package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import java.util.List;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * A request that a {@link NodeUnderTest} has made to its state machine or its storage. The comment
 * of each record below names the command that answers it. Pass that command to {@link
 * NodeUnderTest#deliver}.
 */
@StableApi
@DoNotInherit
public sealed interface Asked {

  /**
   * Asks the state machine to answer these reads. Answer each read by calling its {@code complete}
   * method.
   */
  record Query(List<ClientRequest> reads) implements Asked {}

  /** Asks for a snapshot. Answer with {@code SnapshotTaken} or {@code SnapshotNotTaken}. */
  record TakeSnapshot() implements Asked {}

  /** Asks the state machine to restore a snapshot. Answer with {@code Applied}. */
  record Restore(SnapshotDescriptor snapshot) implements Asked {}

  /** Allows the storage to delete the entries that the snapshot covers. No answer is needed. */
  record Compact(SnapshotDescriptor snapshot) implements Asked {}

  /** Asks for log entries from the disk. Answer with {@code LogRead}. */
  record ReadLog(long firstIndex, long maxBytes) implements Asked {}

  /** Asks for a part of a snapshot to send to a follower. Answer with {@code SnapshotPartRead}. */
  record ReadPart(NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes)
      implements Asked {}

  /** Asks to store a received part of a snapshot. Answer with {@code SnapshotPartStored}. */
  record StorePart(SnapshotDescriptor snapshot, long offset, Bytes bytes) implements Asked {}
}
