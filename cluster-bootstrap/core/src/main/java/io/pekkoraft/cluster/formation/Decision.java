package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.FormationEvent.Joins;
import io.pekkoraft.cluster.formation.FormationState.Step;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/** A node's next step in forming or joining its group. */
@InternalApi
public sealed interface Decision {

  /**
   * Ask the other nodes again.
   *
   * @param waitingFor the reasons why this node still waits, each as a human-readable line
   */
  record KeepProbing(List<String> waitingFor) implements Decision {}

  /** Store a promise to form the proposed group and no other, then tell the other founders. */
  record Promise(Proposal proposal) implements Decision {}

  /** Record that the group exists, then tell the other founders. */
  record Form(Proposal proposal) implements Decision {}

  /**
   * Record that this node joins an existing group.
   *
   * @param as whether the node joins as a new member, as a permanent learner or as a returning
   *     voter; see {@link Joins}
   */
  record Join(Proposal proposal, Step as) implements Decision {}

  /**
   * This node cannot take part in its current state, and retrying would not help.
   *
   * @param reason a message that tells the operator what is wrong and what to do
   * @param hasLost true if the node was a member and has lost its data. It can then rejoin as a new
   *     member
   */
  record Refuse(String reason, boolean hasLost) implements Decision {
    Refuse(String reason) {
      this(reason, false);
    }
  }
}
