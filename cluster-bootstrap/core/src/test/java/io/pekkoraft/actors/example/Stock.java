package io.pekkoraft.actors.example;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;

final class Stock extends Replicated<Integer> {
  /** The reply tells whether there were enough tickets. */
  record Take(int tickets) implements Command<Boolean>, CborSerializable {}

  enum Refusal implements CborSerializable {
    NO_TICKETS
  }

  Stock() {
    super("stock");
  }

  @Override
  protected Integer emptyState() {
    return 100;
  }

  @Override
  protected Handlers<Integer> handlers() {
    return newHandlers()
        .onCommand(
            Take.class,
            (left, take) -> {
              if (take.tickets() < 1) {
                return Update.refuse(Refusal.NO_TICKETS);
              }
              return take.tickets() <= left
                  ? Update.of(left - take.tickets(), true)
                  : Update.of(left, false);
            });
  }
}
