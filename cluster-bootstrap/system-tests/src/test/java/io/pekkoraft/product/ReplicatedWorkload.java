package io.pekkoraft.product;

import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.replicated.WithHandlers;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.serialization.SerializationExtension;

/**
 * Sends commands and reads through the typed API, with one handle per process.
 *
 * <p>The state is a hash of all commands so far, so each reply identifies a sequence of commands.
 * All replies must belong to one sequence without duplicates. Each reply must include everything
 * that any process had seen when the request began.
 *
 * <p>In a third of the runs, most commands sent during faults make the state unserializable, until
 * a normal command repairs it. In another third, they add an ordered set that the serializer reads
 * back unordered, which must reach neither a snapshot nor a client. Members may report each cause
 * only in its runs, must clear the report after the repair, and never report diverging results.
 *
 * <p>Some commands are refused, half of them after a change in place. Only the other half may be
 * reported as refused and not done. In a third of the runs, a query changes the state during
 * faults, and so does the serializer of a process before it is killed. No command or reply may see
 * such a change.
 */
final class ReplicatedWorkload implements Workload {
  private static final String COMMAND = "a typed command";
  private static final String KEYED = "a typed command with a key";
  private static final String READ = "a typed read";
  private static final String WAIT = "a wait for a typed change";
  private static final String CHANGING_QUERY = "a query that changes the state";
  private static final String UNWRITABLE = "no snapshot can be written";
  private static final String CHANGED_BY_SERIALIZER = "changed by serializing it, in Chain.marks";
  private static final String REFUSED = "a typed command that is refused";
  private static final String REFUSAL = "refused on purpose";
  private static final long REFUSES = -1;
  private static final long CHANGES_AND_REFUSES = -2;
  private static final int ATTEMPTS = 4;

  private final Run run;
  private final History history;
  private final boolean spoils;

  /**
   * For each {@link Era} of the {@link Ledger} group, the states that clients have seen in this
   * workload's group.
   */
  private final IdentityHashMap<Era, Era> eras = new IdentityHashMap<>();

  ReplicatedWorkload(Run run) {
    this.run = run;
    this.history = run.replicatedHistory;
    this.spoils = run.mix.stream("unwritable state").nextInt(3) != 2;
  }

  /** A command consists only of its id. */
  static ReplicatedValue<Long, Chain> definition(Run run) {
    History history = run.replicatedHistory;
    boolean isLossy = isLossy(run);
    return Replicated.of(
        Group.REPLICATED.id,
        Chain.of(State.EMPTY.hash),
        Long.class,
        (chain, command) -> {
          if (command == CHANGES_AND_REFUSES) {
            chain.slips().add(true);
          }
          if (command == REFUSES || command == CHANGES_AND_REFUSES) {
            throw new IllegalArgumentException(REFUSAL);
          }
          long hash = history.apply(history.state(chain.hash()), command, 1).hash;
          run.require(
              !chain.hasLostItsOrder(),
              Invariant.TRUE_ANSWERS,
              () -> "a snapshot or query has changed the state before typed command " + command);
          Chain next = Chain.of(hash);
          if (!run.spoilingCommands.contains(command)) {
            return next;
          }
          return isLossy ? next.marked(command % 3 == 0 ? 2 : 1) : next.spoiled();
        });
  }

  static boolean hasChangingQuery(Run run) {
    return run.mix.stream("changing query").nextInt(3) == 0;
  }

  static Replicated<Chain> withChangingQuery(Run run, Replicated<Chain> definition) {
    return new WithHandlers<>(
        definition,
        handlers ->
            handlers.onQuery(
                Chain.Mark.class,
                (chain, mark) -> {
                  run.story.reached(Situation.QUERY_CHANGED_THE_STATE);
                  if (!chain.marks().addAll(List.of(2L, 1L))) { // a snapshot could hold these
                    chain.marks().clear();
                  }
                  return chain.hash();
                }));
  }

  /** Returns false if this run has no such fault, or the node has no state. */
  static boolean letSerializerChangeStates(Run run, Node node) {
    if (!run.mix.groups.contains(Group.REPLICATED) || !hasChangingQuery(run) || !node.hasState()) {
      return false;
    }
    var serializer =
        SerializationExtension.get(node.process().system).findSerializerFor(Chain.of(0));
    ((Chain.Serializer) serializer)
        .changeStates(() -> run.story.reached(Situation.SERIALIZER_CHANGED_THE_STATE));
    return true;
  }

  private static boolean isLossy(Run run) {
    return run.mix.stream("unwritable state").nextInt(3) == 1;
  }

  @Override
  public void start(AppProcess process) {
    List.of(COMMAND, KEYED, READ).forEach(kind -> process.expect(Group.REPLICATED, kind));
    process.every(250, () -> ask(process, anyTimeout()));
    process.every(2_000, () -> askTogether(process));
    process.every(600, () -> askOnce(process, begin(), newCommand(), 1));
    process.every(250, () -> read(process));
    process.every(3_000, () -> askInVain(process));
    if (run.reminders.areUsed()) {
      run.reminders.start(process);
      process.expect(Group.REPLICATED, WAIT);
      process.every(900, () -> awaitChange(process));
    }
    if (hasChangingQuery(run)) {
      process.every(2_000, () -> changeByQuery(process));
    }
    if (process.node.kind != Node.Kind.CLIENT) {
      process.every(
          1_000, () -> process.then(process.replicated().member().status(), this::checkReports));
    }
  }

  private void checkReports(RaftStatus status) {
    String reason = status.reason();
    run.require(
        !reason.contains("other results"),
        Invariant.TRUE_ANSWERS,
        () -> status.node() + " raises a false alarm: " + reason);
    if (reason.contains(CHANGED_BY_SERIALIZER)) {
      run.require(
          hasChangingQuery(run),
          Invariant.TRUE_ANSWERS,
          () -> status.node() + " blames the serializer wrongly: " + reason);
    } else if (reason.contains(UNWRITABLE)) {
      run.require(
          spoils && reason.contains(isLossy(run) ? "Chain.marks" : Chain.ERROR),
          Invariant.TRUE_ANSWERS,
          () -> status.node() + " blames the serializer wrongly: " + reason);
      run.story.reached(
          isLossy(run) ? Situation.LOSSY_STATE_REPORTED : Situation.UNWRITABLE_STATE_REPORTED);
    }
  }

  @Override
  public List<String> missing(long since) {
    Stream<String> unwritable =
        run.deployment.members().stream()
            .filter(node -> spoils && node.process().isAlive())
            .filter(node -> node.process().status(Group.REPLICATED).reason().contains(UNWRITABLE))
            .map(node -> node + " still says that " + UNWRITABLE);
    return Stream.concat(unwritable, run.reminders.missing().stream()).toList();
  }

  /** The time, era and newest confirmed state at the start of a request. */
  private record Start(long nanos, Era era, State seen) {}

  private Start begin() {
    return new Start(run.now(), era(), era().confirmed);
  }

  private Era era() {
    return eras.computeIfAbsent(run.history.era(), ofLedger -> new Era(run, State.EMPTY));
  }

  private long newCommand() {
    long command = history.newCommand(LedgerCommand.Kind.PLAIN, 0).id();
    if (spoils && run.isFaultPhase && command % 100 < 90) {
      run.spoilingCommands.add(command);
    }
    return command;
  }

  /** Sends enough commands at once that some of them share a log entry. */
  private void askTogether(AppProcess process) {
    Duration timeout = anyTimeout();
    for (int left = run.random.nextInt(10, 20); left > 0; left--) {
      ask(process, run.chance(0.9) ? timeout : anyTimeout());
    }
  }

  private void ask(AppProcess process, Duration timeout) {
    Start start = begin();
    long command = newCommand();
    request(
        process,
        COMMAND,
        timeout,
        ref -> ref.ask(command),
        state -> replied(process, COMMAND, start, command, state),
        failure -> {
          if (!failure.mayBeDone()) {
            history.refuse(command, failure.outcome());
          }
        });
  }

  private void askInVain(AppProcess process) {
    long command = run.chance(0.5) ? REFUSES : CHANGES_AND_REFUSES;
    request(
        process,
        REFUSED,
        anyTimeout(),
        ref -> ref.ask(command),
        state -> run.require(false, Invariant.TRUE_ANSWERS, () -> REFUSED + " has led to " + state),
        failure ->
            run.require(
                !String.valueOf(failure.getMessage()).contains(REFUSAL)
                    || failure.mayBeDone() == (command == CHANGES_AND_REFUSES),
                Invariant.TRUE_ANSWERS,
                () -> "typed command " + command + " has ended with " + failure));
  }

  /**
   * @param start the start of the first attempt. Retries use it too, because the group answers them
   *     with the reply that it stored for the command.
   */
  private void askOnce(AppProcess process, Start start, long command, int attempt) {
    Runnable retry =
        () -> {
          if (attempt < ATTEMPTS) {
            AppProcess other = run.any(run.deployment.users()).process();
            other.after(run.random.nextInt(500), () -> askOnce(other, start, command, attempt + 1));
          }
        };
    request(
        process,
        KEYED,
        anyTimeout(),
        ref -> ref.askOnce("key " + command, Duration.ofHours(1), command),
        state -> {
          replied(process, KEYED, start, command, state);
          if (run.chance(0.3)) {
            retry.run();
          }
        },
        failure -> retry.run());
  }

  private void read(AppProcess process) {
    Start start = begin();
    ReadConsistency consistency =
        run.chance(0.7) ? ReadConsistency.linearizable() : ReadConsistency.lease();
    request(
        process,
        READ,
        anyTimeout(),
        ref -> ref.state(consistency),
        state -> seen(process, READ, start, state, start.seen().position),
        failure ->
            run.require(
                !failure.mayBeDone(),
                Invariant.TRUE_ANSWERS,
                () -> "a read ended with " + failure));
  }

  /** Waits for a state after the newest that any process has seen. */
  private void awaitChange(AppProcess process) {
    Start start = begin();
    long seen = start.seen().hash;
    request(
        process,
        WAIT,
        anyTimeout(),
        ref ->
            ref.await(new Reminders.Hash(), hash -> hash != seen, ref.timeout())
                .thenApply(Chain::of),
        state -> seen(process, WAIT, start, state, start.seen().position + 1),
        failure ->
            run.require(
                !failure.mayBeDone(),
                Invariant.TRUE_ANSWERS,
                () -> WAIT + " ended with " + failure));
  }

  private void changeByQuery(AppProcess process) {
    if (run.isFaultPhase) {
      Duration timeout = Duration.ofSeconds(3);
      CompletionStage<Boolean> isAnswered =
          process
              .replicated()
              .withTimeout(timeout)
              .read(new Chain.Mark())
              .handle((hash, thrown) -> thrown == null);
      process.request(
          CHANGING_QUERY,
          timeout,
          isAnswered,
          answered ->
              run.require(
                  !answered, Invariant.TRUE_ANSWERS, () -> CHANGING_QUERY + " is unnoticed"));
    }
  }

  private void replied(AppProcess process, String kind, Start start, long command, State state) {
    run.require(
        state.command == command,
        Invariant.TRUE_ANSWERS,
        () -> process.node + " was told that typed command " + command + " has led to " + state);
    seen(process, kind, start, state, start.seen().position + 1);
  }

  private void seen(AppProcess process, String kind, Start start, State state, int leastPosition) {
    if (start.era() == era()) {
      start.era().add(state, "the group that answered " + kind + " at " + process.node);
      run.require(
          state.position >= leastPosition,
          Invariant.CONFIRMED_IS_KEPT,
          () -> "%s at %s got %s after %s".formatted(kind, process.node, state, start.seen()));
      start.era().confirm(state);
      process.served(kind, start.nanos());
    }
  }

  private Duration anyTimeout() {
    return Duration.ofMillis(run.random.nextInt(1, 6_000));
  }

  /** Any failure other than a {@link RaftRequestException} ends the run. */
  private void request(
      AppProcess process,
      String kind,
      Duration timeout,
      Function<ReplicatedValueRef<Long, Chain>, CompletionStage<Chain>> call,
      Consumer<State> onReply,
      Consumer<RaftRequestException> onFailure) {
    CompletionStage<Runnable> next =
        call.apply(process.replicated().withTimeout(timeout))
            .handle((chain, thrown) -> {
              if (thrown == null) {
                return () -> {
                  run.require(
                      chain.marks().size() < 2,
                      Invariant.TRUE_ANSWERS,
                      () -> kind + " has a reply that has lost its order");
                  onReply.accept(history.state(chain.hash()));
                };
              } else if (thrown.getCause() instanceof RaftRequestException failure) {
                return () -> onFailure.accept(failure);
              }
              throw new CompletionException(thrown);
            });
    process.request(kind, timeout, next, Runnable::run);
  }
}
