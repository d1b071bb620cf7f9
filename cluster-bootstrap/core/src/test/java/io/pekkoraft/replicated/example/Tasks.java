package io.pekkoraft.replicated.example;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.HandlerContext;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** The work queue of docs/replicated-state.md. */
final class Tasks extends Replicated<Tasks.State> {
  static final Duration CLAIM = Duration.ofMinutes(1);

  interface Mailer {
    CompletionStage<Done> send(String text, String idempotencyKey);
  }

  record Task(String id, long token) implements CborSerializable {}

  /** The handlers change these collections in place. */
  record State(List<String> open, Map<String, Task> claimed) implements CborSerializable {}

  record Enqueue(String id) implements Command<Done>, CborSerializable {}

  record Claim() implements Command<Optional<Task>>, CborSerializable {}

  record Expire(String id) implements Command<Done>, CborSerializable {}

  /** The reply is false if the claim has expired, or the task is complete already. */
  record Complete(Task task) implements Command<Boolean>, CborSerializable {}

  record CountOpen() implements Query<Integer>, CborSerializable {}

  record Mail(String text) implements CborSerializable {}

  private final Mailer mailer;

  Tasks(Mailer mailer) {
    super("tasks");
    this.mailer = mailer;
  }

  @Override
  protected State emptyState() {
    return new State(new ArrayList<>(), new HashMap<>());
  }

  // docs: begin queue
  @Override
  protected Handlers<State> handlers() {
    return newHandlers()
        .onCommand(Enqueue.class, (state, c) -> reopen(state, c.id()))
        .onCommand(Claim.class, Tasks::claim)
        .onCommand(Expire.class, (state, c) -> reopen(state, c.id()))
        .onCommand(Complete.class, Tasks::complete)
        .onQuery(CountOpen.class, (state, query) -> state.open().size())
        .onEffect(Mail.class, (mail, id) -> mailer.send(mail.text(), id));
  }

  static Update<State, Optional<Task>> claim(State state, Claim c, HandlerContext context) {
    if (state.open().isEmpty()) {
      return Update.reply(Optional.empty());
    }
    Task task = new Task(state.open().removeFirst(), context.token());
    state.claimed().put(task.id(), task);
    context.startTimer(task.id(), CLAIM, new Expire(task.id()));
    return Update.of(state, Optional.of(task));
  }

  static Update<State, Boolean> complete(State state, Complete c, HandlerContext context) {
    boolean isHeld = state.claimed().remove(c.task().id(), c.task());
    if (isHeld) {
      context.cancelTimer(c.task().id());
      context.effect(new Mail(c.task().id() + " was done at " + context.now()));
    }
    return Update.of(state, isHeld);
  }

  // docs: end

  static Update<State, Done> reopen(State state, String id) {
    state.claimed().remove(id);
    state.open().add(id);
    return Update.done(state);
  }
}
