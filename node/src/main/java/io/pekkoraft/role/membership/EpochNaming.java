package io.pekkoraft.role.membership;

import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.Replication;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Has the log name the group's epoch when the state first needs that, and all members understand
 * it: for the ids of effects, or because the table of sessions has refused a request. Until then
 * members of earlier versions can read the log and the snapshots. Belongs to one leadership.
 */
public final class EpochNaming {

  private final NodeContext node;
  private final Applying applying;
  private final Replication replication;
  private final PeerLiveness liveness;
  private final long electedNanos;

  /** Effects before this entry may have been carried out, so they keep the ids that they have. */
  private long fromIndex;

  private boolean isNeeded;

  /** The log has named an epoch before, so no member can go back to an earlier version anyway. */
  private boolean hasEpoch;

  private @Nullable InternalRequest asked;

  public EpochNaming(
      NodeContext node, Applying applying, Replication replication, PeerLiveness liveness) {
    this.node = node;
    this.applying = applying;
    this.replication = replication;
    this.liveness = liveness;
    this.electedNanos = node.monotonicNanos();
    this.fromIndex = node.state().log().lastIndex() + 1;
  }

  /** Called only when all that earlier leaders have left is applied. */
  public void applied(NodeCommand.Applied applied) {
    isNeeded = applied.needsEpoch() && applied.epoch() != epoch();
    hasEpoch = applied.epoch() != 0;
  }

  /**
   * @return an entry to append; null if none is due
   */
  public @Nullable ClientRequest name() {
    if (!isNeeded || isUnderWay() || !appliers().allMatch(this::understands)) {
      return null;
    }
    asked = new InternalRequest(new SessionRequest.NameEpoch(fromIndex, epoch()));
    return asked;
  }

  /**
   * Whether effects may be carried out now; they wait while their ids are about to change. If they
   * may, the ids of all that the state machine has been handed are final.
   */
  public boolean releasesEffects() {
    if (isUnderWay() || (isNeeded && appliers().allMatch(this::mayUnderstand))) {
      return false;
    }
    fromIndex = Math.max(fromIndex, applying.handedIndex() + 1);
    return true;
  }

  private long epoch() {
    return node.identity().group().incarnation();
  }

  private boolean isUnderWay() {
    return asked != null && !asked.isDone();
  }

  private Stream<Member> appliers() {
    return node.state().configuration().members().stream().filter(member -> !member.witness());
  }

  private boolean understands(Member member) {
    return member.id().equals(node.self())
        ? node.understands(Feature.EPOCHS)
        : node.isUnderstoodBy(member.id(), Feature.EPOCHS) && (hasEpoch || runs(member.id()));
  }

  /** A member that is silent now may come back with an earlier version. */
  private boolean runs(NodeId member) {
    return liveness.answers(member) && replication.version(member) != 0;
  }

  /** A member that has not answered this leader yet is given an election timeout to do so. */
  private boolean mayUnderstand(Member member) {
    return understands(member)
        || (!member.id().equals(node.self())
            && replication.version(member.id()) == 0
            && node.monotonicNanos() - electedNanos < node.settings().electionTimeoutNanos());
  }
}
