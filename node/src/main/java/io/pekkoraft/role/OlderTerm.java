package io.pekkoraft.role;

import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import org.jspecify.annotations.Nullable;

/**
 * Builds the reply to a message with a stale term. The reply only reports the current term (Raft
 * 5.1).
 */
final class OlderTerm {
  private OlderTerm() {}

  /** Returns the reply, or null if the message needs none. */
  static @Nullable PeerMessage answer(PeerMessage message, long term) {
    if (message instanceof AppendEntries append) {
      long previous = append.slice().previous().index();
      return new AppendReply(term, append.sentNanos(), false, previous, 0, 0);
    }
    if (message instanceof Heartbeat heartbeat) {
      return new HeartbeatReply(term, heartbeat.sentNanos(), 0, 0);
    }
    if (message instanceof SnapshotWanted) {
      return SnapshotPart.none(term);
    }
    return message instanceof InstallSnapshot install
        ? new InstallSnapshotReply(term, install.sentNanos(), install.snapshot().index(), 0, false)
        : null;
  }
}
