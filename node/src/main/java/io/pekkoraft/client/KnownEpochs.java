package io.pekkoraft.client;

import io.pekkoraft.rules.EpochRule;
import io.pekkoraft.rules.EpochRule.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The epochs that a client has seen, and the one that {@link EpochRule} allows it to use. All
 * routes from one client to its group share an instance. A <em>formation</em> is the epoch in which
 * a group was formed, together with all epochs that descend from it by recovery or restore.
 * Thread-safe.
 */
public final class KnownEpochs {
  private final boolean staysInFormation;

  /** The newest epoch of each formation. */
  private final List<Long> newest = new ArrayList<>();

  /** Whether the client is pinned to the formation of the present epoch. */
  private boolean isBound;

  private volatile long present;

  private KnownEpochs(boolean staysInFormation) {
    this.staysInFormation = staysInFormation;
  }

  /**
   * Creates an instance for a client that switches to the new formation if its group is formed
   * again.
   */
  public static KnownEpochs ofAnyFormation() {
    return new KnownEpochs(false);
  }

  /**
   * Creates an instance for a client that never leaves the first formation in which it finds a
   * leader.
   */
  public static KnownEpochs ofOneFormation() {
    return new KnownEpochs(true);
  }

  /** Returns the only epoch that may serve requests, or 0 until one is known. */
  long present() {
    return present;
  }

  /**
   * Records the epoch that a member has reported.
   *
   * @param epoch 0 if the member has none, or if its release does not report epochs
   */
  synchronized void heard(long epoch, boolean hasLeader, boolean presentHasLeader) {
    if (epoch == 0) {
      return;
    }
    Relation relation =
        note(epoch) == epoch ? EpochRule.relate(present, epoch) : Relation.PREDECESSOR;
    if (present == 0 || EpochRule.follows(relation, hasLeader, presentHasLeader || isBound)) {
      present = epoch;
      isBound |= staysInFormation && hasLeader;
    }
  }

  /**
   * Pins the client to the formation of the given epoch, whatever the members have reported so far.
   */
  synchronized void expect(long epoch) {
    if (epoch != 0) {
      present = note(epoch);
      isBound = true;
    }
  }

  /** Remembers an epoch, and returns the newest one of its formation. */
  private long note(long epoch) {
    newest.removeIf(known -> EpochRule.relate(known, epoch) == Relation.SUCCESSOR);
    for (long known : newest) {
      if (EpochRule.relate(known, epoch) != Relation.UNRELATED) {
        return known;
      }
    }
    newest.add(epoch);
    return epoch;
  }

  /** Returns whether the newest known epoch of any formation passes the test. */
  synchronized boolean hasUnreplaced(LongPredicate test) {
    return newest.stream().anyMatch(test::test);
  }

  /**
   * Explains to an operator why the client ignores a member in the given epoch, which is not the
   * present one.
   */
  synchronized String whyNotUsed(long epoch) {
    if (newest.stream().anyMatch(known -> EpochRule.relate(known, epoch) == Relation.PREDECESSOR)) {
      return "has a member of another epoch, which a recovery or restore has replaced: stop that"
          + " process, or restart this client's process if the recovery was undone";
    }
    return isBound
        ? "has a member of another epoch, which was formed separately and lacks this group's data:"
            + " bring the group back, or restart this client's process to use the new group"
        : "has a member of another epoch";
  }
}
