package io.pekkoraft.role.membership;

import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.Replication;
import org.jspecify.annotations.Nullable;

/**
 * Has the log say that the next version of the state machine is in force, once all members know it
 * that apply commands: those that are being added or removed, and learners, included. A word of an
 * earlier start does not count, nor that of a member which is silent now: it may come back with an
 * older state machine.
 */
public final class VersionUpgrade {
  private final NodeContext node;
  private final Replication replication;
  private final PeerLiveness liveness;
  private @Nullable InternalRequest asked;

  /** 0 until all that earlier leaders have left is applied here. */
  private int inForce;

  /** The log has named an epoch, which a member must understand to apply it. */
  private boolean hasEpoch;

  /** The same for a limit on keys, which witnesses must understand too. */
  private boolean hasKeyLimit;

  public VersionUpgrade(NodeContext node, Replication replication, PeerLiveness liveness) {
    this.node = node;
    this.replication = replication;
    this.liveness = liveness;
  }

  public void applied(NodeCommand.Applied applied) {
    inForce = applied.version();
    hasEpoch = applied.epoch() != 0;
    hasKeyLimit = node.keyRoom().isNamed();
  }

  /**
   * Called with each heartbeat, and sooner while {@link FirstCommands} wait.
   *
   * @return an entry to append; null if there is none to
   */
  public @Nullable ClientRequest raise() {
    if (inForce == 0 || (asked != null && !asked.isDone()) || !allKnow(inForce + 1)) {
      return null;
    }
    asked = new InternalRequest(new SessionRequest.RaiseVersion(inForce + 1));
    return asked;
  }

  /**
   * Whether a further version is about to come into force, as far as this leader knows.
   *
   * @param expectsSilent whether to count on the members that have not answered yet
   */
  boolean mayRise(boolean expectsSilent) {
    int next = Math.max(1, inForce) + 1;
    return expectsSilent ? noneLacks(next) : allKnow(next);
  }

  private boolean noneLacks(int version) {
    return node.allowedVersion() >= version
        && node.state().configuration().members().stream()
            .filter(member -> !member.witness())
            .mapToInt(member -> replication.version(member.id()))
            .allMatch(known -> known == 0 || known >= version);
  }

  /**
   * Whether a newcomer can apply what is in force here. One that cannot would take a vote, and with
   * it a part of the group's safety from failures, without having the state.
   */
  boolean canApply(Member newcomer) {
    return lackedFeature(newcomer) == null
        && (newcomer.witness() || (inForce != 0 && replication.version(newcomer.id()) >= inForce));
  }

  /** A feature that the log uses and the member has not named; null if there is none. */
  private @Nullable Feature lackedFeature(Member member) {
    if (member.id().equals(node.self())) {
      return null;
    } else if (hasEpoch && !member.witness() && !node.isUnderstoodBy(member.id(), Feature.EPOCHS)) {
      return Feature.EPOCHS;
    }
    boolean lacks = hasKeyLimit && !node.isUnderstoodBy(member.id(), Feature.KEY_LIMIT);
    return lacks ? Feature.KEY_LIMIT : null;
  }

  /**
   * @return empty if all newcomers can apply what is in force, or have not said what they know
   */
  String lacking(Configuration wanted) {
    if (inForce == 0) {
      return "; this leader is still applying the entries of earlier leaders";
    }
    StringBuilder lacking = new StringBuilder();
    for (Member member : wanted.members()) {
      int known = replication.version(member.id());
      if (known != 0 && wanted.isVoter(member.id()) && !canApply(member)) {
        lacking.append(
            lackedFeature(member) != null
                ? "; the log uses the feature '%s': start %s with a pekko-raft that has it"
                    .formatted(lackedFeature(member), member.id())
                : "; version %d of the state machine is in force, and the one of %s knows %d: start %s with a newer one"
                    .formatted(inForce, member.id(), known, member.id()));
      }
    }
    return lacking.toString();
  }

  private boolean allKnow(int version) {
    if (node.allowedVersion() < version) {
      return false;
    }
    for (Member member : node.state().configuration().members()) {
      if (!member.witness()
          && (replication.version(member.id()) < version || !liveness.answers(member.id()))) {
        return false;
      }
    }
    return true;
  }
}
