package io.pekkoraft.role.leadership;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FetchSnapshot.Source;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.Replication;
import io.pekkoraft.role.snapshot.SnapshotFetch;
import io.pekkoraft.state.NodeState;
import java.util.List;

/**
 * Lets a leader whose state machine has failed fetch a snapshot from a learner. Normally {@link
 * StalledLeader} transfers the leadership to a voter with a working state machine. That is
 * impossible if only learners have a working state machine, because a learner cannot lead.
 */
public final class StateFromLearners {
  private final NodeContext node;
  private final Applying applying;
  private final SnapshotFetch fetch;
  private final Replication replication;
  private final PublishedLeadership leadership;

  public StateFromLearners(
      NodeContext node,
      Applying applying,
      SnapshotFetch fetch,
      Replication replication,
      PublishedLeadership leadership) {
    this.node = node;
    this.applying = applying;
    this.fetch = fetch;
    this.replication = replication;
    this.leadership = leadership;
  }

  /**
   * Starts fetching a snapshot if this leader needs one and a learner has the state. Called with
   * each heartbeat, unless the leadership is being handed over.
   */
  public void beat() {
    NodeState state = node.state();
    long awaited = applying.awaitsStateAt();
    if (awaited == 0 || !state.log().reaches(awaited)) {
      return;
    }
    List<Source> sources =
        replication.followers().stream()
            .filter(other -> !state.configuration().isStayingVoter(other.follower))
            .filter(other -> !other.isWitness() && other.appliedIndex() >= awaited)
            .map(other -> new Source(other.follower, other.incarnation))
            .toList();
    if (!sources.isEmpty()) {
      LogPosition last = new LogPosition(state.log().termAt(awaited), awaited);
      fetch.ordered(new FetchSnapshot(state.term(), last, sources));
    }
  }

  /** Restores the state from a completely fetched snapshot, and keeps the log. */
  public void fetched(SnapshotDescriptor snapshot) {
    if (snapshot.index() <= node.state().commitIndex() && applying.wants(snapshot)) {
      leadership.suspendForRollback();
      applying.take(snapshot);
    }
  }
}
