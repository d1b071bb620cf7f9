package io.pekkoraft.rules;

import io.pekkoraft.log.GroupIdentity;
import org.apache.pekko.annotation.InternalApi;

/**
 * Decides which history a client uses when it meets several epochs of its group.
 *
 * <p>The promise is that nobody gets a confirmation from a history that it knows to be replaced. A
 * recovery or restore makes an epoch that replaces its predecessors, and their members stop when
 * they hear of it, so whatever they still confirm is lost. A client therefore only ever moves
 * forward among the epochs of one formation. Two formations have no order: either may be the
 * leftover. So a client changes its formation only when that is the only way to be served, and the
 * journal never does, because its entities would begin again without their events.
 */
@InternalApi
public final class EpochRule {
  /** What another epoch is to the own one. */
  public enum Relation {
    SAME,
    SUCCESSOR,
    PREDECESSOR,
    /** It descends from another formation. */
    UNRELATED
  }

  private EpochRule() {}

  public static Relation relate(long own, long other) {
    if (own == other) {
      return Relation.SAME;
    } else if (GroupIdentity.replaces(other, own)) {
      return Relation.SUCCESSOR;
    }
    return GroupIdentity.replaces(own, other) ? Relation.PREDECESSOR : Relation.UNRELATED;
  }

  /**
   * Whether a client uses the other epoch from now on.
   *
   * @param keepsFormation true while the own epoch has a leader, and for a journal that has had one
   */
  public static boolean follows(Relation other, boolean otherHasLeader, boolean keepsFormation) {
    return switch (other) {
      case SAME, SUCCESSOR -> true;
      case PREDECESSOR -> false;
      case UNRELATED -> otherHasLeader && !keepsFormation;
    };
  }
}
