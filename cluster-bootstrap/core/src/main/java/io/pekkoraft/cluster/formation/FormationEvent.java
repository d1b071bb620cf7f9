package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.FormationState.Step;
import org.apache.pekko.annotation.InternalApi;

/** The events that a node persists while it forms or joins its group. */
@InternalApi
public sealed interface FormationEvent {

  /**
   * The node has promised to form the proposed group, and no other group of that name. The founder
   * with the smallest id promises first, and thereby proposes the group to the others.
   */
  record Promised(Proposal proposal) implements FormationEvent {}

  /** All founders have promised, so the group exists. */
  record Formed(Proposal proposal) implements FormationEvent {}

  /** The member's log was initialized. From now on, an empty log means data loss. */
  record Started() implements FormationEvent {}

  /**
   * The node has begun to join an existing group.
   *
   * @param as {@link Step#JOINS}, {@link Step#LEARNS} or {@link Step#RETURNS}
   */
  record Joins(Proposal proposal, Step as) implements FormationEvent {}

  /** The node was admitted or removed. In either case, it never asks to join again. */
  record Joined() implements FormationEvent {}
}
