package io.pekkoraft.role.membership;

import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.machine.UnreadableCommands;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.Replication;
import org.jspecify.annotations.Nullable;

/**
 * Activates the next state machine version with a log entry, once all members that apply commands
 * support it. That includes learners, and members that are joining or leaving. A majority is not
 * enough, because the members that are not yet upgraded would stop applying commands.
 *
 * <p>Each member reports the newest version that it supports. A report does not count if the member
 * has since restarted or gone silent, because the member may come back with an older state machine.
 *
 * <p>The rule for {@link UnreadableCommands} is changed in the same way.
 */
public final class VersionUpgrade {
  private final NodeContext node;
  private final Replication replication;
  private final PeerLiveness liveness;
  private @Nullable InternalRequest pending;

  /** The active version, or 0 until all entries of earlier terms have been applied. */
  private int activeVersion;

  /** The version that {@link #pending} activates, or 0 if it activates none. */
  private int pendingVersion;

  public VersionUpgrade(NodeContext node, Replication replication, PeerLiveness liveness) {
    this.node = node;
    this.replication = replication;
    this.liveness = liveness;
  }

  public void applied(NodeCommand.Applied applied) {
    activeVersion = applied.version();
  }

  /**
   * Returns the request that activates the next version, or null if none is due. Called at each
   * heartbeat, and more often while {@link FirstCommands} holds commands.
   */
  public @Nullable ClientRequest raise() {
    if (activeVersion == 0 || (pending != null && !pending.isDone())) {
      return null;
    } else if (allKnow(activeVersion + 1)) {
      pendingVersion = activeVersion + 1;
      pending = new InternalRequest(new SessionRequest.RaiseVersion(pendingVersion));
    } else if (mayStopAtUnreadable(false)) {
      pendingVersion = 0;
      pending = new InternalRequest(new SessionRequest.StopAtUnreadable());
    } else {
      return null;
    }
    return pending;
  }

  /** Returns the version after all entries that this leader has proposed, or 0 if it is unknown. */
  int coming() {
    return Math.max(activeVersion, pendingVersion);
  }

  /** Returns the version that is in force just before the request, or 0 if it is unknown. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  int before(ClientRequest request) {
    return request == pending ? activeVersion : coming();
  }

  /**
   * Returns whether this leader expects to activate a newer version soon.
   *
   * @param expectsSilent whether members that have not replied yet are assumed to support that
   *     version
   */
  boolean mayRise(boolean expectsSilent) {
    int next = Math.max(1, activeVersion) + 1;
    return (expectsSilent ? noneLacks(next) : allKnow(next)) || mayStopAtUnreadable(expectsSilent);
  }

  private boolean mayStopAtUnreadable(boolean expectsSilent) {
    Feature feature = Feature.STOP_AT_UNREADABLE;
    return node.unreadableCommands() == UnreadableCommands.PASSED_OVER
        && node.understands(feature)
        && node.state().configuration().members().stream()
            .map(Member::id)
            .filter(id -> !id.equals(node.self()))
            .allMatch(id ->
                expectsSilent
                    ? !node.isKnownToLack(id, feature)
                    : node.isUnderstoodBy(id, feature)
                        && liveness.answers(id)
                        && replication.version(id) != 0);
  }

  private boolean noneLacks(int version) {
    return node.allowedVersion() >= version
        && node.state().configuration().members().stream()
            .filter(member -> !member.witness())
            .mapToInt(member -> replication.version(member.id()))
            .allMatch(known -> known == 0 || known >= version);
  }

  /**
   * Returns whether a new member supports the active version and features. A member that does not
   * support them could not apply the log, so as a voter it would reduce the group's fault
   * tolerance.
   */
  boolean canApply(Member newcomer) {
    return lackedFeature(newcomer) == null
        && (newcomer.witness()
            || (activeVersion != 0 && replication.version(newcomer.id()) >= activeVersion));
  }

  /** Returns a feature that the log uses and the member has not advertised, or null. */
  private @Nullable Feature lackedFeature(Member member) {
    boolean lacks =
        !member.id().equals(node.self())
            && node.unreadableCommands() == UnreadableCommands.STOP
            && !node.isUnderstoodBy(member.id(), Feature.STOP_AT_UNREADABLE);
    return lacks ? Feature.STOP_AT_UNREADABLE : null;
  }

  /**
   * Describes the wanted voters that are known to lack the active version or a feature. The result
   * is empty if there are none.
   */
  String lacking(Configuration wanted) {
    if (activeVersion == 0) {
      return "; this leader is still applying the entries of earlier leaders";
    }
    StringBuilder lacking = new StringBuilder();
    for (Member member : wanted.members()) {
      int known = replication.version(member.id());
      if (known != 0 && wanted.isVoter(member.id()) && !canApply(member)) {
        lacking.append(
            lackedFeature(member) != null
                ? "; the log uses the feature '%s': start %s with a version of pekko-raft that supports it"
                    .formatted(lackedFeature(member), member.id())
                : "; version %d of the state machine is in force, but %s supports only up to version %d: start %s with a newer state machine"
                    .formatted(activeVersion, member.id(), known, member.id()));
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
