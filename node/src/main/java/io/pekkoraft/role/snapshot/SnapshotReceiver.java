package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.NodeCommand.SnapshotPartStored;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.request.Forwards;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import org.jspecify.annotations.Nullable;

/**
 * A follower's side of InstallSnapshot (Raft, Figure 13). The parts are {@linkplain SnapshotFetch
 * fetched} from any member. Once all are on disk, the snapshot replaces the whole log and the
 * state.
 *
 * <p>If the log already has the snapshot's last entry, the follower ignores the snapshot and
 * applies its own entries. The paper instead installs the snapshot and keeps the later entries.
 * This implementation avoids that, because replaying the stored log after a restart could then need
 * entries that have been deleted.
 */
public final class SnapshotReceiver {
  private final NodeContext node;
  private final Forwards forwards;
  private final Applying applying;
  private final LogCompaction compaction;
  private final SnapshotFetch fetch;
  private final ArrivingParts arriving;
  private @Nullable NoRoomException noRoom;

  public SnapshotReceiver(
      NodeContext node,
      Forwards forwards,
      Applying applying,
      LogCompaction compaction,
      SnapshotFetch fetch,
      ArrivingParts arriving) {
    this.node = node;
    this.forwards = forwards;
    this.applying = applying;
    this.compaction = compaction;
    this.fetch = fetch;
    this.arriving = arriving;
  }

  /**
   * Handles a snapshot that the leader has sent to a witness. Any other member gets this message
   * only from a leader of 0.6.0 that has fetching switched off, and then stores it as a part.
   */
  public void onInstallSnapshot(NodeId leader, InstallSnapshot install) {
    SnapshotDescriptor snapshot = install.snapshot();
    applying.stateIsOffered();
    if (commitIfCovered(snapshot.position()) && !applying.wants(snapshot)) {
      answer(leader, install.sentNanos(), snapshot.index(), snapshot.length(), true);
    } else if (node.isWitness()) {
      install(snapshot.withoutState());
      answer(leader, install.sentNanos(), snapshot.index(), snapshot.length(), true);
    } else {
      fetch.end();
      arriving.store(install);
    }
  }

  /** Handles the leader's order to fetch a snapshot. */
  public void onFetchSnapshot(NodeId from, FetchSnapshot order) {
    NodeId heard = node.contact().leaderOf(state().term());
    if (heard != null && !heard.equals(from)) {
      return;
    }
    if (commitIfCovered(order.last()) && applying.awaitsStateAt() == 0) {
      SnapshotDescriptor own = state().snapshot();
      long length = own == null ? 0 : own.length();
      long committed = state().commitIndex();
      node.contact().matched(committed);
      answer(from, node.contact().sentNanos(), committed, length, true);
    } else {
      fetch.ordered(order);
    }
  }

  /**
   * Called when a part is on disk.
   *
   * @param leader the current leader. If it is null, nothing is installed, and the next leader
   *     restarts the transfer
   */
  public void onPartStored(SnapshotPartStored stored, @Nullable NodeId leader) {
    ArrivingParts.Sent part = arriving.stored();
    fetch.stored(stored);
    if (stored.complete() || stored.nextOffset() > 0) {
      noRoom = null;
    }
    if (leader == null) {
      return;
    }
    SnapshotDescriptor snapshot = stored.snapshot();
    if (stored.complete() && !commitIfCovered(snapshot.position())) {
      install(snapshot);
    } else if (stored.complete() && applying.wants(snapshot)) {
      applying.take(snapshot);
    }
    if (part != null && part.term() == state().term()) { // a later leader cannot use this send time
      answer(leader, part.sentNanos(), snapshot.index(), stored.nextOffset(), stored.complete());
    }
  }

  public void onNoRoom(NoRoomException refusal) {
    noRoom = refusal;
  }

  /**
   * Describes the lack of disk space for a snapshot that is still needed, or returns an empty
   * string.
   */
  public String trouble() {
    return noRoom != null && applying.appliedIndex() < noRoom.index
        ? String.valueOf(noRoom.getMessage())
        : "";
  }

  /** Replaces the log and the state with a snapshot whose file is durable. */
  private void install(SnapshotDescriptor snapshot) {
    node.record(new RaftEvent.SnapshotInstalled(snapshot));
    forwards.installed(snapshot.position());
    applying.replaceState(snapshot);
    compaction.installed(snapshot);
    node.contact().matched(snapshot.index());
  }

  /**
   * If the log makes the snapshot unnecessary, commits up to the snapshot's index and returns true.
   */
  private boolean commitIfCovered(LogPosition last) {
    boolean covered = covers(last);
    if (covered) {
      node.contact().matched(last.index());
      applying.commitTo(last.index());
    }
    return covered;
  }

  /** Returns whether the snapshot's last entry is already committed here, or is in the log. */
  private boolean covers(LogPosition last) {
    return last.index() <= state().commitIndex()
        || (state().log().reaches(last.index())
            && state().log().termAt(last.index()) == last.term());
  }

  private void answer(
      NodeId to, long sentNanos, long snapshotIndex, long nextOffset, boolean done) {
    node.send(
        to, new InstallSnapshotReply(state().term(), sentNanos, snapshotIndex, nextOffset, done));
  }

  private NodeState state() {
    return node.state();
  }
}
