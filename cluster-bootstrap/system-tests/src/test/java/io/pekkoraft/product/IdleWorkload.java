package io.pekkoraft.product;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Runs an additional group with a {@link Ledger}, and sends it so few requests that it mostly
 * sleeps.
 */
final class IdleWorkload implements Workload {
  static final Duration TIMER = Duration.ofSeconds(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration AGE = Duration.ofMillis(500);

  final Group group;
  final History history;
  private final Run run;
  private final int pauseMillis;
  private final Map<Node, RaftClient> clients = new HashMap<>();

  /** The ids of the confirmed commands that have started a timer in this era. */
  private final Set<Long> timers = new HashSet<>();

  private final Set<Long> firedTimers = new HashSet<>();

  private IdleWorkload(Run run, Group group, int pauseMillis) {
    this.run = run;
    this.group = group;
    this.pauseMillis = pauseMillis;
    this.history = new History(run);
  }

  /**
   * @param pauseMillis the usual time between two requests of a process; 0 if the only requests are
   *     those of {@link IdleGroups#check}
   */
  static Kind kind(String name, double share, Group group, int pauseMillis) {
    return new Kind(name, share, group, run -> new IdleWorkload(run, group, pauseMillis));
  }

  void startGroup(AppProcess process) {
    boolean hasOldData = process.node.era != run.history.era();
    Era era = hasOldData ? new Era(run, State.EMPTY) : history.era();
    Ledger ledger =
        new Ledger(run, process.node, history, era, TIMER) {
          @Override
          public void timer(CommandContext context, String name) {
            super.timer(context, name);
            firedTimers.add(Long.parseLong(name.substring(name.indexOf('/') + 1)));
          }
        };
    clients.put(process.node, process.connect(group, ledger));
  }

  @Override
  public void start(AppProcess process) {
    if (pauseMillis > 0) {
      process.every(
          pauseMillis,
          () -> {
            if (!run.idle.isChecking()) {
              var unused = run.chance(0.5) ? write(process) : read(process);
            }
          });
    }
  }

  @Override
  public List<String> missing(long since) {
    return run.deployment.leader(group) == null ? List.of("a leader of " + group.id) : List.of();
  }

  void beginEra(State kept) {
    history.beginEra(kept);
    timers.clear();
  }

  boolean haveTimersFired() {
    return firedTimers.containsAll(timers);
  }

  /** Proposes a command, which may start a timer. */
  CompletableFuture<Outcome> write(AppProcess process) {
    Era era = history.era();
    boolean startsTimer = run.chance(0.2);
    LedgerCommand command =
        history.newCommand(startsTimer ? LedgerCommand.Kind.TIMER : LedgerCommand.Kind.PLAIN, 0);
    CompletableFuture<Outcome> result = new CompletableFuture<>();
    history.propose(
        process,
        command,
        TIMEOUT,
        client(process)::propose,
        outcome -> {
          if (startsTimer && outcome instanceof Outcome.Committed && era == history.era()) {
            timers.add(command.id());
          }
          result.complete(outcome);
        });
    return result;
  }

  /**
   * Reads, and checks that the result includes all writes confirmed so far. A bounded-staleness
   * read may miss recent writes, so it is sent only after its maximum staleness has passed.
   */
  CompletableFuture<ReadOutcome> read(AppProcess process) {
    Era era = history.era();
    State confirmed = era.confirmed;
    boolean isBounded = run.chance(0.3);
    ReadConsistency consistency =
        isBounded
            ? ReadConsistency.atMost(AGE)
            : run.any(List.of(ReadConsistency.linearizable(), ReadConsistency.lease()));
    CompletableFuture<ReadOutcome> result = new CompletableFuture<>();
    process.after(
        isBounded ? AGE.toMillis() : 0,
        () ->
            process.request(
                "a read of " + group.id,
                TIMEOUT,
                client(process).read(new byte[0], consistency, TIMEOUT),
                outcome -> {
                  if (outcome instanceof ReadOutcome.Answered answered && era == history.era()) {
                    requireCurrent(process.node, answered, confirmed);
                  }
                  result.complete(outcome);
                }));
    return result;
  }

  private void requireCurrent(Node node, ReadOutcome.Answered answered, State confirmed) {
    State state = history.state(ByteBuffer.wrap(answered.answer()).getLong());
    run.require(
        history.era().has(state) && state.position >= confirmed.position,
        Invariant.CONFIRMED_IS_KEPT,
        () ->
            "%s has read %s of %s, but %s is confirmed"
                .formatted(node, state, group.id, confirmed));
  }

  private RaftClient client(AppProcess process) {
    return Objects.requireNonNull(clients.get(process.node));
  }
}
