package io.pekkoraft.replicated.example;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.Done;

final class Tasks extends Replicated<Tasks.State> {
  static final long CLAIM_MILLIS = 60_000;

  record Task(String id, int attempt, long claimedUntil) implements CborSerializable {}

  record State(List<Task> open) implements CborSerializable {}

  record Enqueue(String id) implements Command<Done>, CborSerializable {}

  /** Claims an open task. The worker passes {@code System.currentTimeMillis()} as {@code now}. */
  record Claim(long now) implements Command<Optional<Task>>, CborSerializable {}

  /** The reply is false if the task was handed out again, or is complete already. */
  record Complete(Task claimed) implements Command<Boolean>, CborSerializable {}

  Tasks() {
    super("tasks");
  }

  @Override
  protected State emptyState() {
    return new State(new ArrayList<>()); // the handlers change this list in place
  }

  @Override
  protected Handlers<State> handlers() {
    return newHandlers()
        .onCommand(Enqueue.class, Tasks::enqueue)
        .onCommand(Claim.class, Tasks::claim)
        .onCommand(
            Complete.class, (state, c) -> Update.of(state, state.open().remove(c.claimed())));
  }

  static Update<State, Done> enqueue(State state, Enqueue command) {
    state.open().add(new Task(command.id(), 0, 0));
    return Update.of(state, Done.done());
  }

  static Update<State, Optional<Task>> claim(State state, Claim command) {
    for (int i = 0; i < state.open().size(); i++) {
      Task task = state.open().get(i);
      if (task.claimedUntil() <= command.now()) {
        Task claimed = new Task(task.id(), task.attempt() + 1, command.now() + CLAIM_MILLIS);
        state.open().set(i, claimed);
        return Update.of(state, Optional.of(claimed));
      }
    }
    return Update.of(state, Optional.empty());
  }
}
