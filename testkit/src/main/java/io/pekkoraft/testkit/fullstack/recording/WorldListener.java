package io.pekkoraft.testkit.fullstack.recording;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.testkit.fullstack.Flight;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.VirtualWorld;
import io.pekkoraft.testkit.picture.Recording;
import org.jspecify.annotations.Nullable;

/**
 * Observes the events of a {@link VirtualWorld}, on the simulation thread. A listener must not
 * change the run.
 */
public interface WorldListener {
  WorldListener NONE = new WorldListener() {};

  default void added(Machine machine) {}

  // --- messages

  /**
   * A message leaves for its receiver, either when it is sent or when the test stops holding it
   * back.
   */
  default void underWay(Flight flight) {}

  /** The network has duplicated a message. */
  default void doubled(Flight copy) {}

  default void lost(Flight flight) {}

  default void held(Flight flight) {}

  default void nobodyThere(Flight flight) {}

  /** A message has arrived at a paused process. */
  default void waits(Flight flight) {}

  /** A message is put into a mailbox. */
  default void delivered(Flight flight) {}

  // --- machines

  /**
   * Called when a member starts, and again before this listener gets the member's first decision.
   *
   * @return an observer for the member's decisions
   */
  default NodeObserver member(ObservedMember member) {
    return new NodeObserver() {};
  }

  /** A task has finished on the machine, or its process has ended, paused or resumed. */
  default void settled(Machine machine) {}

  /** A fault of a machine or of the network begins or ends. */
  default void fault(String who, String what) {}

  /** A note is added to the trace. */
  default void noted(String who, String what) {}

  // --- clients and singletons

  /**
   * A client sends a request to a member.
   *
   * @return the value to pass to {@link #answered}
   */
  default Recording.@Nullable Operation asked(Machine machine, int bytes) {
    return null;
  }

  default void answered(
      Machine machine, Recording.@Nullable Operation operation, Outcome outcome) {}

  /** An instance of a singleton begins to act. */
  default void begins(Machine machine, String singleton, long token) {}

  default void stops(Machine machine, String singleton, long token) {}

  /** An invariant is violated, which stops the run. */
  default void violated(String invariant, String what) {}
}
