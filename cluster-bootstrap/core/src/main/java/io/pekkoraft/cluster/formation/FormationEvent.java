package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.FormationState.Step;
import org.apache.pekko.annotation.InternalApi;

/** What a node keeps about the forming of its group, in the order in which it happens. */
@InternalApi
public sealed interface FormationEvent {

  /** The node will form this group and never another. The coordinator's promise is the proposal. */
  record Promised(Proposal proposal) implements FormationEvent {}

  /** All members have promised: the group exists. */
  record Formed(Proposal proposal) implements FormationEvent {}

  /** The node's own log was founded; from here on an empty log is a lost one. */
  record Started() implements FormationEvent {}

  /**
   * The group exists without this node, which has begun to join it.
   *
   * @param as {@link Step#JOINS}, {@link Step#LEARNS} or {@link Step#RETURNS}
   */
  record Joins(Proposal proposal, Step as) implements FormationEvent {}

  /**
   * The node has its place, or was removed: whatever becomes of it, it does not join again by
   * itself.
   */
  record Joined() implements FormationEvent {}
}
