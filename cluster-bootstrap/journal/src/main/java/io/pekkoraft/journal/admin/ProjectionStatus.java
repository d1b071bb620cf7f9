package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;
import java.time.Duration;
import java.util.Optional;

/** The status of a {@code RaftProjection} that is running or has a stored offset. */
@StableApi
public final class ProjectionStatus extends JournalValue {
  ProjectionStatus(FieldTree tree) {
    super(tree);
  }

  /** Returns the name part of the {@code ProjectionId}. */
  public String name() {
    return tree.text("name");
  }

  /** Returns the key part of the {@code ProjectionId}. */
  public String key() {
    return tree.text("key");
  }

  /** Returns the stored offset, which is a plain number for a {@code Sequence}. */
  public Optional<String> offset() {
    return tree.find("offset", String.class);
  }

  /** Returns whether the projection is paused. */
  public boolean isPaused() {
    return tree.flag("paused");
  }

  /**
   * Returns the id or address of the node that runs the projection; empty if no such node answered.
   */
  public Optional<String> node() {
    return tree.find("node", String.class);
  }

  /**
   * Returns the age of the event that the projection is handling or has just handled, or zero while
   * the projection waits for events. The result is empty if the projection is paused or does not
   * run.
   */
  public Optional<Duration> lag() {
    return tree.find("lagMillis", Long.class).map(Duration::ofMillis);
  }

  /**
   * Returns whether the projection is stuck. It is stuck if it has failed on its current event, if
   * it has kept failing for 30 seconds, or if it has waited that long for its handler.
   */
  public boolean isStuck() {
    return tree.flag("stuck");
  }

  /** Returns the projection's exception as text, which may contain stored data. */
  public Optional<String> failure() {
    return tree.find("failure", String.class);
  }

  /** Returns the event at which the projection is stuck. */
  public Optional<FailingEvent> failingEvent() {
    return tree.tree("failingEvent").map(FailingEvent::new);
  }
}
