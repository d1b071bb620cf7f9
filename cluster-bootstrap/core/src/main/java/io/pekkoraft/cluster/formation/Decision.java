package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.FormationEvent.Joins;
import io.pekkoraft.cluster.formation.FormationState.Step;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/** What a node has to do next to get its group formed. */
@InternalApi
public sealed interface Decision {

  /**
   * Ask the others again.
   *
   * @param waitingFor what is missing, one line each, for people
   */
  record KeepProbing(List<String> waitingFor) implements Decision {}

  /** Make this promise durable, then tell the others. */
  record Promise(Proposal proposal) implements Decision {}

  /** Record that the group exists, then tell the others. */
  record Form(Proposal proposal) implements Decision {}

  /**
   * The group exists without this node: record that it joins.
   *
   * @param as what it was, or as it is configured; see {@link Joins}
   */
  record Join(Proposal proposal, Step as) implements Decision {}

  /**
   * This node cannot take part as it is; asking again would not help.
   *
   * @param reason for people: what is wrong and what to do
   * @param hasLost true if it has been a member, and lost what it had stored: so it can come back
   *     as a new one
   */
  record Refuse(String reason, boolean hasLost) implements Decision {
    Refuse(String reason) {
      this(reason, false);
    }
  }
}
