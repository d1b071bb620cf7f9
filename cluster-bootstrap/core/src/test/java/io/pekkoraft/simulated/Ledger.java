package io.pekkoraft.simulated;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** A mutable list of amounts, with a command for each mistake that an application can make. */
class Ledger extends Replicated<Ledger.Amounts> {
  static final String BINDING =
      "pekko.actor.serialization-bindings { \"%s\" = jackson-json }"
          .formatted(Json.class.getName());

  private static final AtomicInteger CALLS = new AtomicInteger();

  interface Json {}

  record Amounts(@JsonProperty("all") List<Long> all) implements Json {
    long sum() {
      return all.stream().mapToLong(Long::longValue).sum();
    }
  }

  record Add(@JsonProperty("amount") long amount) implements Command<Long>, Json {}

  record Sum() implements Query<Long>, Json {}

  record Get(@JsonProperty("index") int index) implements Query<Long>, Json {}

  record Misbehave(@JsonProperty("how") String how) implements Command<Object>, Json {}

  /** Replies with the same set, in an order that varies between members. */
  record Shuffled() implements Command<Distinct>, Json {}

  record Distinct(@JsonProperty("all") LinkedHashSet<Long> all) implements Json {}

  record Text(@JsonProperty("text") String text) implements Json {}

  /** Adds 1. The reply is so large that the Jackson serializer compresses it. */
  record AddAndReport() implements Command<Text>, Json {}

  /** A family of commands with one handler. */
  interface Batch extends Command<Long>, Json {
    Set<Long> amounts();
  }

  record AddEach(@JsonProperty("amounts") Set<Long> amounts) implements Batch {}

  /** A command that was added in version 2. */
  record RemoveEach(@JsonProperty("amounts") Set<Long> amounts) implements Batch {}

  record Unhandled() implements Command<Long>, Json {}

  /** A command that was added in version 2. */
  record Clear() implements Command<Long>, Json {}

  /** Jackson can serialize this class, but has no creator to deserialize it. */
  static final class Unreadable implements Command<Long>, Json {
    public final long amount;

    Unreadable(int one, int other) {
      amount = (long) one + other;
    }

    Unreadable(String amount, int radix) {
      this.amount = Long.parseLong(amount, radix);
    }
  }

  Ledger() {
    super(ThreeMembers.GROUP);
  }

  @Override
  protected Amounts emptyState() {
    return new Amounts(new ArrayList<>());
  }

  @Override
  protected Handlers<Amounts> handlers() {
    return newHandlers()
        .onCommand(Add.class, (state, add) -> added(state, add.amount()))
        .onCommand(Unreadable.class, (state, add) -> added(state, add.amount))
        .onCommand(Misbehave.class, Ledger::misbehave)
        .onCommand(
            AddAndReport.class,
            (state, add) -> Update.of(added(state, 1).state(), new Text("x".repeat(200_000))))
        .onCommand(
            Batch.class,
            (state, batch) -> {
              batch.amounts().stream().sorted().forEach(state.all()::add);
              return Update.of(state, state.sum());
            })
        .onCommand(
            Shuffled.class,
            (state, command) ->
                Update.of(
                    state,
                    new Distinct(
                        new LinkedHashSet<>(
                            CALLS.incrementAndGet() % 2 == 0 ? List.of(1L, 2L) : List.of(2L, 1L)))))
        .onQuery(Sum.class, (state, query) -> state.sum())
        .onQuery(Get.class, (state, query) -> state.all().get(query.index()));
  }

  static Update<Amounts, Long> added(Amounts state, long amount) {
    if (amount <= 0) {
      throw new IllegalArgumentException("not positive: " + amount);
    }
    state.all().add(amount);
    return Update.of(state, state.sum());
  }

  @SuppressWarnings("NullAway") // returns null on purpose, as a faulty application might
  private static Update<Amounts, Object> misbehave(Amounts state, Misbehave command) {
    return switch (command.how()) {
      case "null" -> null;
      case "null reply" -> Update.of(added(state, 1).state(), null);
      case "bug" -> Update.of(added(state, 1).state(), state.all().get(-1));
      case "unbound reply" -> Update.of(added(state, 1).state(), List.of(1));
      case "unreadable reply" -> Update.of(added(state, 1).state(), new Unreadable(1, 2));
      case "own message" -> throw new IllegalStateException("x".repeat(CALLS.incrementAndGet()));
      case "own reply" -> Update.of(state, (long) CALLS.incrementAndGet());
      case "missing class" -> throw new IllegalStateException(new NoClassDefFoundError("Gone"));
      default -> {
        state.all().add(1L);
        throw new IllegalArgumentException("too late");
      }
    };
  }

  /**
   * Version 2 of the ledger, which doubles the amount of each {@link Add} and has two new commands.
   */
  static final class Upgraded extends Ledger {
    @Override
    protected Handlers<Amounts> handlers() {
      return super.handlers()
          .fromVersion(2)
          .onCommand(Add.class, (state, add) -> added(state, 2 * add.amount()))
          .onCommand(
              RemoveEach.class,
              (state, remove) -> {
                state.all().removeAll(remove.amounts());
                return Update.of(state, state.sum());
              })
          .onCommand(Clear.class, (state, clear) -> Update.of(emptyState(), 0L));
    }
  }

  /** Adds a command without declaring a new version. */
  static final class Careless extends Ledger {
    @Override
    protected Handlers<Amounts> handlers() {
      return super.handlers().onCommand(Clear.class, (state, clear) -> Update.of(emptyState(), 0L));
    }
  }
}
