package io.pekkoraft.role;

import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The background tasks of a {@link Leader}, which run at each heartbeat and after entries are
 * applied.
 */
final class LeaderDuties {
  private final NodeContext node;
  private final Subsystems subsystems;
  private final LeaderParts parts;
  private final Consumer<List<ClientRequest>> propose;

  /** Index of the latest entry with a pending effect, or 0 if there is none. */
  private long effectIndex;

  /**
   * @param propose submits the leader's own commands in the same way as a client's
   */
  LeaderDuties(Subsystems subsystems, LeaderParts parts, Consumer<List<ClientRequest>> propose) {
    this.node = subsystems.node;
    this.subsystems = subsystems;
    this.parts = parts;
    this.propose = propose;
  }

  /**
   * Runs the periodic tasks, each of which decides whether it is due. The order matters: once a
   * task has begun a leadership transfer, later tasks change neither the log nor the membership.
   */
  void beat() {
    subsystems.stickiness.leads();
    forgetExpiredRequests();
    parts.replication.trackLaggingFollowers();
    subsystems.compaction.takeIfFull();
    subsystems.staleDisk.renewIfDue();
    subsystems.copy.trustIfCaughtUpWith(node.self());
    parts.replication.sendDueHeartbeats();
    parts.transfer.beat();
    fetchStateFromLearners();
    parts.liveness.beat();
    stopDuplicateProcesses();
    parts.membership.proceed();
    runAutopilot();
    parts.leadership.prove();
    carryOutEffects();
    propose(parts.timeOfDay.record());
    propose(parts.logTime.tick());
    raiseVersion();
    propose(parts.epoch.name());
    propose(parts.keyLimit.name());
    prepareTerm();
  }

  /**
   * Proposes the entries for which commands wait: the time of day, and the upgrade of a new group's
   * state machine version. So this also runs between heartbeats.
   */
  void prepareTerm() {
    if (parts.timeOfDay.isAwaited()) {
      propose(parts.timeOfDay.record());
    }
    if (parts.first.arePending()) {
      raiseVersion();
      propose.accept(List.of()); // releases the held commands if their wait is over
    }
  }

  private void raiseVersion() {
    ClientRequest raise = parts.version.raise();
    if (raise != null) {
      propose(raise);
      propose(parts.timeOfDay.record()); // the next version may be the first that uses it
    }
  }

  void applied(NodeCommand.Applied applied) {
    parts.timed.proceed();
    parts.logTime.applied(applied);
    boolean isCurrent =
        parts.logTime.isKnown() && !subsystems.applying.isReplaying(applied.index());
    if (isCurrent) {
      parts.version.applied(applied);
      parts.epoch.applied(applied);
      parts.keyLimit.applied();
    }
    long before = effectIndex;
    effectIndex = isCurrent ? applied.effectIndex() : 0;
    if (effectIndex > before) {
      carryOutEffects();
    }
    parts.leadership.prove();
    prepareTerm();
  }

  boolean hasEffects() {
    return effectIndex > 0;
  }

  private void forgetExpiredRequests() {
    subsystems.requests.forwards().forgetDone();
    subsystems.reads.forgetDone();
    parts.reads.forgetDone();
    parts.first.forgetDone();
  }

  private void fetchStateFromLearners() {
    if (!parts.transfer.isUnderWay()) {
      parts.fromLearners.beat();
    }
  }

  /**
   * Chooses which of two processes with the same node id must stop. A new leader first waits long
   * enough to learn whether an earlier leader has already made that choice.
   */
  private void stopDuplicateProcesses() {
    long timeoutNanos = node.settings().electionTimeoutNanos();
    long ledNanos = node.monotonicNanos() - parts.quorum.electedNanos();
    if (ledNanos >= 2 * timeoutNanos && parts.quorum.quietNanos() < timeoutNanos) {
      subsystems.duplicates.decide();
    }
  }

  private void runAutopilot() {
    if (parts.quorum.isHeard() && !parts.transfer.isUnderWay()) {
      subsystems.autopilot.beat(
          parts.liveness, parts.membership::begin, next -> parts.transfer.begin(next::equals));
    }
  }

  private void carryOutEffects() {
    Applying applying = subsystems.applying;
    if (effectIndex > 0
        && !parts.replication.resultVote().isLeaderContradicted()
        && !applying.isReplaying(applying.handedIndex())
        && parts.epoch.releasesEffects()) {
      node.carryOutEffects();
    }
  }

  private void propose(@Nullable ClientRequest own) {
    if (own != null) {
      propose.accept(List.of(own));
    }
  }
}
