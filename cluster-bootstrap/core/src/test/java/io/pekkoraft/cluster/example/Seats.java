package io.pekkoraft.cluster.example;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.util.ArrayList;
import java.util.List;

/** Gives each guest the next free seat, starting with number 1. */
final class Seats extends Replicated<Seats.State> {
  interface Json {}

  record State(List<String> guests) implements Json {}

  record Book(String guest) implements Command<Integer>, Json {}

  record Taken() implements Query<Integer>, Json {}

  enum Refusal implements Json {
    NO_NAME
  }

  Seats() {
    super("seats");
  }

  @Override
  protected State emptyState() {
    return new State(List.of());
  }

  @Override
  protected Handlers<State> handlers() {
    return newHandlers()
        .onCommand(Book.class, Seats::book)
        .onQuery(Taken.class, (state, query) -> state.guests().size());
  }

  private static Update<State, Integer> book(State state, Book book) {
    if (book.guest().isBlank()) {
      return Update.refuse(Refusal.NO_NAME);
    }
    List<String> guests = new ArrayList<>(state.guests());
    guests.add(book.guest());
    return Update.of(new State(guests), guests.size());
  }
}
