package io.pekkoraft.product;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The expected sequence of a group's states. Each formation, recovery or restore starts a new era.
 * The test decides when that happens, without relying on the product's own epochs.
 */
final class Era {
  private final Run run;
  private final List<State> states = new ArrayList<>(List.of(State.EMPTY));
  private final Set<Long> commands = new HashSet<>();

  /** The newest state that a client has seen. */
  State confirmed;

  /** The greatest log index of a confirmed command. */
  long confirmedIndex;

  /**
   * @param kept the state that the new group's history must include
   */
  Era(Run run, State kept) {
    this.run = run;
    this.confirmed = kept;
    add(kept, "the operator");
  }

  boolean has(State state) {
    return state.position < states.size() && states.get(state.position) == state;
  }

  /** Records that a member has reached this state, by applying commands or from a snapshot. */
  void add(State state, Object by) {
    Deque<State> added = new ArrayDeque<>();
    State known = state;
    while (known.position >= states.size()) {
      added.push(known);
      known = Objects.requireNonNull(known.previous);
    }
    State other = states.get(known.position);
    run.require(
        has(known),
        Invariant.ONE_HISTORY,
        () -> by + " has " + state + ", but at that position the group has or must keep " + other);
    for (State next : added) {
      states.add(next);
      run.require(
          commands.add(next.command),
          Invariant.AT_MOST_ONCE,
          () -> by + " has applied command " + next.command + " again");
    }
  }

  void confirm(State state) {
    if (state.position > confirmed.position) {
      confirmed = state;
    }
  }
}
