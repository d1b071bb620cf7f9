package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.testkit.safety.CommitSafety;
import io.pekkoraft.testkit.safety.ElectionSafety;
import io.pekkoraft.testkit.safety.ProcessSafety;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Polls and checks the status of every member. Between restarts, the term and the commit index
 * never decrease, and the status shows the current applied index (invariant I8). Committed entries
 * are on the disks of a majority (I7). A failed member reports a cause, and takes no further part
 * in the group (I28).
 */
final class StatusChecks {
  private static final long GAP_NANOS = 200_000_000;

  /** A status's reason starts with this text if the member's actor did not answer the request. */
  private static final String SILENT = "this member's actor does not answer";

  /** A status's reason ends with this text if a child actor stopped without reporting a cause. */
  private static final String UNTOLD = " has stopped";

  /** One run of a member, from its start to its end. */
  private record Run(String name, RaftGroup group) {}

  private final FullStackCluster cluster;
  private final VirtualWorld world;
  private final ElectionSafety<Run> elections = new ElectionSafety<>(this::violated);
  private final CommitSafety<Run> commits = new CommitSafety<>(this::violated);
  private final ProcessSafety<Run> processes = new ProcessSafety<>(this::violated);
  private final Map<RaftGroup, RaftStatus> last = new HashMap<>();
  private final Map<String, RaftGroup> failed = new HashMap<>();
  private long count;
  private int round;

  StatusChecks(FullStackCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
  }

  /** Returns the number of statuses checked. */
  long count() {
    return count;
  }

  /** Returns a member's latest status since its start, or null if there is none. */
  @Nullable RaftStatus last(String name) {
    return cluster.isRunning(name) ? last.get(cluster.group(name)) : null;
  }

  void begin() {
    world.network().onSend(this::sent);
    next();
  }

  private void next() {
    for (String name : cluster.names()) {
      if (cluster.isRunning(name) && !cluster.machine(name).isPaused()) {
        RaftGroup group = cluster.group(name);
        long applied = cluster.appliedIndex(name);
        group.status().thenAccept(status -> answered(name, group, applied, status));
      }
    }
    // Check only one disk per round, because that is the most expensive check.
    List<String> names = cluster.names();
    cluster.disks().look(cluster.machine(names.get(round++ % names.size())));
    world.schedule(GAP_NANOS, this::next);
  }

  /**
   * Checks a status that a member has returned.
   *
   * @param applied the state machine's applied index when the status was requested; the status must
   *     show at least this index
   */
  void answered(String name, RaftGroup group, long applied, RaftStatus now) {
    if (now.reason().startsWith(SILENT)) {
      return; // this status is stale
    }
    count++;
    Run run = new Run(name, group);
    RaftStatus before = last.put(group, now);
    if (now.role() == RaftStatus.Role.FAILED) {
      failed.put(name, group);
      require(name, now, "I28 a failed member knows why", !now.reason().endsWith(UNTOLD));
    } else if (before != null && before.role() == RaftStatus.Role.FAILED) {
      processes.roleAfterFailure(run, now.role());
    }
    boolean takesPart =
        now.role() != RaftStatus.Role.FAILED && now.role() != RaftStatus.Role.RECOVERING;
    if (takesPart) {
      cluster.disks().takesPart(cluster.machine(name), now);
    }
    boolean tells = now.role() == RaftStatus.Role.FAILED || now.appliedIndex() >= applied;
    require(name, now, "I8 the status shows the current applied index", tells);
    cluster.disks().committed(cluster.machine(name), now.commitIndex());
    commits.indexes(run, 0, now.appliedIndex(), now.commitIndex(), now.lastIndex());
    require(
        name,
        now,
        "I8 the durable index never exceeds the last index",
        now.durableIndex() <= now.lastIndex());
    elections.inTerm(run, now.term());
    if (before != null) {
      commits.commitIndexMoved(run, before.commitIndex(), now.commitIndex());
    }
  }

  private void violated(Run run, String invariant, String what) {
    world.violation(invariant, run.name() + " " + what + ": " + last.get(run.group()));
  }

  private void sent(Flight flight) {
    String name = flight.from().name();
    RaftGroup group = failed.get(name);
    boolean still = group != null && cluster.isRunning(name) && group.equals(cluster.group(name));
    PeerMessage message = flight.peerMessage();
    if (still && message != null && !isKnownResult(message, last.get(group))) {
      world.violation("I28 a failed member says nothing", flight.toString());
    }
  }

  /**
   * Returns whether a message only carries results of entries that were committed before the member
   * failed. A lagging state machine may still send those, and they remain valid.
   */
  static boolean isKnownResult(PeerMessage message, @Nullable RaftStatus failed) {
    return failed != null
        && message instanceof ForwardReply reply
        && reply.outcomes().stream()
            .allMatch(answered ->
                answered.outcome() instanceof Outcome.Committed committed
                    && committed.index() <= failed.commitIndex());
  }

  private void require(String name, RaftStatus status, String what, boolean so) {
    if (!so) {
      world.violation(what, name + ": " + status);
    }
  }
}
