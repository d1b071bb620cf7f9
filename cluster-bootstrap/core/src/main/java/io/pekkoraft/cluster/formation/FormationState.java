package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.FormationEvent.Formed;
import io.pekkoraft.cluster.formation.FormationEvent.Joined;
import io.pekkoraft.cluster.formation.FormationEvent.Joins;
import io.pekkoraft.cluster.formation.FormationEvent.Promised;
import io.pekkoraft.cluster.formation.FormationEvent.Started;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A node's progress in forming or joining its group, built from its {@link FormationEvent}s.
 *
 * @param proposal the group that the node has promised to form, has formed or joins; null only in
 *     {@link Step#NEW}
 */
@InternalApi
public record FormationState(Step step, @Nullable Proposal proposal) {

  /**
   * The steps of forming a group, followed by those of joining one. The codes are part of the wire
   * format.
   */
  public enum Step {
    NEW(0),
    PROMISED(1),
    FORMED(2),
    STARTED(3),
    JOINS(4),
    JOINED(5),
    /** Like {@link #JOINS}, but the node remains a learner. */
    LEARNS(6),
    /**
     * Like {@link #JOINS}, but the node was a voter before it lost its data. It becomes a voter
     * again, instead of remaining a standby.
     */
    RETURNS(7);

    private final byte code;

    Step(int code) {
      this.code = (byte) code;
    }

    byte code() {
      return code;
    }

    /**
     * @throws IllegalArgumentException if no step has this code
     */
    static Step of(byte code) {
      return switch (code) {
        case 0 -> NEW;
        case 1 -> PROMISED;
        case 2 -> FORMED;
        case 3 -> STARTED;
        case 4 -> JOINS;
        case 5 -> JOINED;
        case 6 -> LEARNS;
        case 7 -> RETURNS;
        default -> throw new IllegalArgumentException("no step has the code " + code);
      };
    }

    /** True once the group is known to exist. */
    public boolean isFormed() {
      return this != NEW && this != PROMISED;
    }

    /** True if the group was formed without this node. */
    boolean isLater() {
      return isJoining() || this == JOINED;
    }

    /** True while this node is requesting admission. */
    boolean isJoining() {
      return this == JOINS || this == LEARNS || this == RETURNS;
    }
  }

  /** The state of a node with an empty data directory. */
  public static final FormationState INITIAL = new FormationState(Step.NEW, null);

  public FormationState {
    if ((step == Step.NEW) != (proposal == null)) {
      throw new IllegalArgumentException("step " + step + " with proposal " + proposal);
    }
  }

  /**
   * @throws IllegalStateException if the event is invalid in this state. A node promises to form a
   *     group only once, and never forms any other group
   */
  public FormationState apply(FormationEvent event) {
    if (event instanceof Promised promised && step == Step.NEW) {
      return new FormationState(Step.PROMISED, promised.proposal());
    }
    if (event instanceof Formed formed
        && step == Step.PROMISED
        && formed.proposal().equals(proposal)) {
      return new FormationState(Step.FORMED, proposal);
    }
    if (event instanceof Started && step == Step.FORMED) {
      return new FormationState(Step.STARTED, proposal);
    }
    if (event instanceof Joins joins && step == Step.NEW) {
      return new FormationState(joins.as(), joins.proposal());
    }
    if (event instanceof Joined && step.isJoining()) {
      return new FormationState(Step.JOINED, proposal);
    }
    throw new IllegalStateException(event + " cannot follow " + this);
  }
}
