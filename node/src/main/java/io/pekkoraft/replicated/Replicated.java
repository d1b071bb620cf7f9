package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.log.NameRules;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Defines a state that all members of a group keep: the empty state, and what each command does to
 * it. The smallest form is one function:
 *
 * <pre>{@code
 * var counter = PekkoRaft.get(system).start(
 *     Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta));
 * counter.ask(1L).thenAccept(System.out::println);
 * }</pre>
 *
 * <p>The full form is a subclass, as with Pekko's {@code EventSourcedBehavior}:
 *
 * <pre>{@code
 * class Bank extends Replicated<Accounts> {
 *   Bank() { super("bank"); }
 *
 *   protected Accounts emptyState() { return new Accounts(Map.of()); }
 *
 *   protected Handlers<Accounts> handlers() {
 *     return newHandlers()
 *         .onCommand(Deposit.class, (accounts, deposit) -> {
 *           Accounts next = accounts.plus(deposit.account(), deposit.amount());
 *           return Update.of(next, next.balance(deposit.account()));
 *         })
 *         .onQuery(Balance.class, (accounts, query) -> accounts.balance(query.account()));
 *   }
 * }
 * }</pre>
 *
 * <p>The state, commands, queries and replies are written with Pekko Serialization. A definition
 * holds no state itself and must have no mutable fields, so one instance can serve any number of
 * members and clients. {@code docs/replicated-state.md} explains the guarantees.
 *
 * @param <S> the type of the state
 */
@StableApi
public abstract class Replicated<S> {
  private final String name;

  /**
   * @param name the name of the group: 1 to 64 of the characters {@code A-Z a-z 0-9 . _ -}
   * @throws IllegalArgumentException if no group can have that name
   */
  protected Replicated(String name) {
    NameRules.check("a group's name", name);
    this.name = name;
  }

  /**
   * Defines a state by one function. The reply to each command is the new state, so this form suits
   * small states.
   *
   * @param name the name of the group
   * @param emptyState the state before the first command; each member gets a copy
   * @param commandType the class or interface of all commands
   * @param handler returns the new state; the rules of {@link Handlers#onCommand} apply
   */
  public static <C, S> ReplicatedValue<C, S> of(
      String name, S emptyState, Class<C> commandType, BiFunction<S, C, S> handler) {
    return new ReplicatedValue<>(name, emptyState, commandType, handler);
  }

  /** Returns the name of the group. */
  public final String name() {
    return name;
  }

  /**
   * Returns the state before the first command. It must be the same on all members and in all
   * versions of the application, because a member without a snapshot starts from this empty state
   * and applies the whole log.
   */
  protected abstract S emptyState();

  /** Returns the handlers of all commands and queries, built from {@link #newHandlers}. */
  protected abstract Handlers<S> handlers();

  /** Returns an empty set of handlers, to which you add your own. */
  protected final Handlers<S> newHandlers() {
    return new Handlers<>();
  }

  /**
   * Override this to return true if every handler takes only microseconds. The handlers then
   * usually run without a thread switch, which lowers the latency of a command; see {@link
   * StateMachine#appliesQuickly}.
   */
  protected boolean appliesQuickly() {
    return false;
  }

  /**
   * Returns this definition without the handlers of its later versions. A test can run it in place
   * of the previous release. It still has today's classes and queries.
   *
   * @throws IllegalArgumentException if this definition has no such version
   */
  public Replicated<S> upToVersion(int version) {
    return new EarlierVersion<>(this, version);
  }

  /**
   * Creates the state machine for one member. {@code PekkoRaft.start} calls this. Call it yourself
   * to start the group with a {@code RaftGroupSetup}.
   *
   * @throws IllegalArgumentException if the empty state does not survive its serializer, or the
   *     class of a command or query has no serializer; the message says what to do
   */
  public final StateMachine stateMachine(ActorSystem<?> system) {
    ApplicationErrors.listener().starts(this);
    return new ReplicatedMachine<>(this, system);
  }

  /**
   * Creates a handle that sends commands and queries through a client of the byte API. {@code
   * PekkoRaft.start} and {@code PekkoRaft.connect} call this. Call it yourself for a group that you
   * have started with a {@code RaftGroupSetup}, or found with {@code DistantGroup.at}.
   *
   * @param client a member or a remote client of a group that runs this definition. If the client
   *     is {@link AutoCloseable}, closing the handle also closes the client
   */
  public ReplicatedRef<S> ref(ActorSystem<?> system, RaftClient client) {
    return ReplicatedInternals.ref(this, system, client);
  }
}
