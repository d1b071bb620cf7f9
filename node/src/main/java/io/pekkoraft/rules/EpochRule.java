package io.pekkoraft.rules;

import io.pekkoraft.log.GroupIdentity;
import org.apache.pekko.annotation.InternalApi;

/**
 * Decides which epoch a client uses when it finds several epochs of its group. The client must
 * never accept a confirmation from an epoch that it knows to be replaced.
 *
 * <p>A recovery or restore creates an epoch that replaces its predecessors. The members of a
 * replaced epoch stop when they learn of the new one, and any writes that they confirmed in the
 * meantime are lost. A <em>formation</em> is the creation of a group from scratch. Among the epochs
 * that descend from one formation, a client therefore moves only to later ones.
 *
 * <p>Formations have no order, so a client that finds two cannot tell which is obsolete. It
 * switches to the other formation only if its own formation has no leader. A client of the journal
 * never switches, because its entities would restart without their events.
 */
@InternalApi
public final class EpochRule {
  /** The relation of another epoch to the client's current one. */
  public enum Relation {
    SAME,
    SUCCESSOR,
    PREDECESSOR,
    /** The other epoch descends from a different formation. */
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
   * Returns whether the client uses the other epoch from now on.
   *
   * @param keepsFormation true if the client must not switch to another formation. It is true while
   *     the client's current epoch has a leader. For a client of the journal, it stays true once
   *     the client has seen a leader
   */
  public static boolean follows(Relation other, boolean otherHasLeader, boolean keepsFormation) {
    return switch (other) {
      case SAME, SUCCESSOR -> true;
      case PREDECESSOR -> false;
      case UNRELATED -> otherHasLeader && !keepsFormation;
    };
  }
}
