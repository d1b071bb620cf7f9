package io.pekkoraft.role;

import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a {@link Leader} does of its own accord, with each heartbeat and as entries are applied. */
final class LeaderDuties {
  private final NodeContext node;
  private final Subsystems subsystems;
  private final LeaderParts parts;
  private final Consumer<List<ClientRequest>> propose;

  /** The newest entry with an effect that waits; 0 if none does. */
  private long effectIndex;

  /**
   * @param propose takes the leader's own commands like those of a client
   */
  LeaderDuties(Subsystems subsystems, LeaderParts parts, Consumer<List<ClientRequest>> propose) {
    this.node = subsystems.node;
    this.subsystems = subsystems;
    this.parts = parts;
    this.propose = propose;
  }

  /**
   * All periodic duties, in their order. Each decides by itself whether it is due. A duty may begin
   * a leadership transfer, and the later ones then leave the log and the members alone.
   */
  void beat() {
    subsystems.stickiness.leads();
    forgetExpiredRequests();
    parts.replication.lookWhoCatchesUp();
    subsystems.compaction.takeIfFull();
    parts.replication.sendDueHeartbeats();
    parts.transfer.beat();
    fetchStateFromLearners();
    parts.liveness.beat();
    stopDuplicateProcesses();
    parts.membership.proceed();
    runAutopilot();
    parts.leadership.prove();
    carryOutEffects();
    propose(parts.logTime.tick());
    propose(parts.version.raise());
    propose(parts.epoch.name());
    propose(parts.keyLimit.name());
    prepareNewGroup();
  }

  /** Its first commands wait, so a new group takes each step to its version without a heartbeat. */
  void prepareNewGroup() {
    if (parts.first.areToCome()) {
      propose(parts.version.raise());
      propose.accept(List.of()); // lets the commands go whose wait is over
    }
  }

  /** The state machine has applied more. */
  void applied(NodeCommand.Applied applied) {
    parts.timed.proceed();
    parts.logTime.applied(applied);
    boolean isPresent = parts.logTime.isKnown() && !subsystems.applying.isPast(applied.index());
    if (isPresent) {
      parts.version.applied(applied);
      parts.epoch.applied(applied);
      parts.keyLimit.applied();
    }
    long before = effectIndex;
    effectIndex = isPresent ? applied.effectIndex() : 0;
    if (effectIndex > before) {
      carryOutEffects();
    }
    parts.leadership.prove();
    prepareNewGroup();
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

  /** Only after this leader has had the time to hear what an earlier one has decided. */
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
        && !applying.isPast(applying.handedIndex())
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
