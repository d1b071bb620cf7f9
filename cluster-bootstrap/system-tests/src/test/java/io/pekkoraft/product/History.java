package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Records the commands applied in one group, and checks the clients' replies against them. */
final class History {
  private final Run run;
  private final Map<Long, State> states = new HashMap<>(Map.of(0L, State.EMPTY));
  private final Set<Long> applied = new HashSet<>();
  private final Map<Long, Outcome> refused = new HashMap<>();
  private Era era;
  private long commands;

  History(Run run) {
    this.run = run;
    this.era = new Era(run, State.EMPTY);
  }

  Era era() {
    return era;
  }

  /** Records that the group was replaced by one whose history must include the given state. */
  void beginEra(State kept) {
    era = new Era(run, kept);
  }

  LedgerCommand newCommand(LedgerCommand.Kind kind, int padding) {
    return new LedgerCommand(++commands, kind, run.now(), padding);
  }

  State state(long hash) {
    return Objects.requireNonNull(states.get(hash), "no member has ever had this state");
  }

  /**
   * Returns the state after the command. The state's hash includes the state machine version, so
   * members diverge if they apply one command with different versions.
   */
  State apply(State before, long command, int version) {
    long hash = new SplittableRandom(before.hash + 31 * command + version).nextLong();
    applied.add(command);
    requireNotBoth(command);
    return states.computeIfAbsent(hash, absent -> new State(before, command, hash));
  }

  /** Records that a client was told that this command definitely failed. */
  void refuse(long command, Outcome outcome) {
    refused.put(command, outcome);
    requireNotBoth(command);
  }

  private void requireNotBoth(long command) {
    run.require(
        !(refused.containsKey(command) && applied.contains(command)),
        Invariant.TRUE_ANSWERS,
        () -> "command " + command + " was applied, but answered with " + refused.get(command));
  }

  /**
   * Proposes a command that is never proposed again, and checks its outcome. The caller reuses its
   * array at once.
   */
  void propose(
      AppProcess process,
      LedgerCommand command,
      Duration timeout,
      BiFunction<byte[], Duration, CompletionStage<Outcome>> way,
      Consumer<Outcome> then) {
    Era asked = era;
    byte[] bytes = command.toBytes();
    CompletionStage<Outcome> proposed = way.apply(bytes, timeout);
    Arrays.fill(bytes, (byte) 0);
    process.request(
        "a command",
        timeout,
        proposed,
        outcome -> {
          if (outcome instanceof Outcome.Committed committed) {
            confirm(process, command, asked, committed);
          } else if (outcome.mayBeDone()) {
            run.story.reached(Situation.INDETERMINATE_ANSWER);
          } else {
            refuse(command.id(), outcome);
          }
          then.accept(outcome);
        });
  }

  /**
   * @param asked the era in which the request began
   */
  void confirm(AppProcess process, LedgerCommand command, Era asked, Outcome.Committed committed) {
    State state = state(ByteBuffer.wrap(committed.result()).getLong());
    run.require(
        state.command == command.id() && (asked != era || era.has(state)),
        Invariant.TRUE_ANSWERS,
        () -> process.node + " was told that " + command + " has led to " + state);
    if (era.has(state)) {
      era.confirm(state);
      era.confirmedIndex = Math.max(era.confirmedIndex, committed.index());
    }
  }
}
