package io.pekkoraft.testkit.scenario;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.testkit.Operation;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Parses the steps of a scenario file that send client requests. */
final class ClientVerbs {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  static final int BYTES = 16;
  private static final int MAX_BYTES = 64 << 20;

  private final ScenarioNames names;
  private final MemberArguments members;
  private final Numbers numbers;

  ClientVerbs(ScenarioNames names, MemberArguments members, Numbers numbers) {
    this.names = names;
    this.numbers = numbers;
    this.members = members;
  }

  @Nullable Step read(Words words) {
    return switch (words.peek()) {
      case "propose" -> propose(words);
      case "commit" -> commit(words);
      case "read" -> readQuery(words);
      case "transfer" -> transfer(words);
      default -> null;
    };
  }

  private Step propose(Words words) {
    words.expect("propose");
    String name = words.nextIs("at") ? "" : names.declare(words, ScenarioNames.Kind.REQUEST);
    expectAt(words);
    Function<Run, String> member = members.one(words);
    long times = times(words);
    int bytes = bytes(words);
    Duration timeout = words.skip("within") ? words.duration() : TIMEOUT;
    return run -> {
      String at = member.apply(run);
      for (long i = 0; i < times; i++) {
        Operation operation =
            run.stage.propose(at, bytes, timeout, outcome -> ended(run, name, outcome));
        if (!name.isEmpty()) {
          run.addRequest(name, operation::outcome);
        }
      }
    };
  }

  private static void expectAt(Words words) {
    if (!words.skip("at")) {
      throw words.error("'at' (your own commands and queries need ScenarioTests.in(folder, kit))");
    }
  }

  private Step readQuery(Words words) {
    words.expect("read");
    String name = names.declare(words, ScenarioNames.Kind.REQUEST);
    expectAt(words);
    Function<Run, String> member = members.one(words);
    Function<Run, ReadConsistency> consistency = consistency(words);
    Duration timeout = words.skip("within") ? words.duration() : TIMEOUT;
    return run ->
        run.addRequest(
            name,
            run.stage.read(
                member.apply(run),
                consistency.apply(run),
                timeout,
                outcome ->
                    run.trace.tell(StageTrace.Kind.REQUESTS, name, Outcomes.ofRead(outcome))));
  }

  Function<Run, ReadConsistency> consistency(Words words) {
    if (words.skipAll("not", "before")) {
      Numbers.Expression index = numbers.read(words);
      return run -> ReadConsistency.notBefore(index.in(run));
    }
    ReadConsistency consistency =
        words.skipAll("at", "most")
            ? ReadConsistency.atMost(words.duration())
            : words.skipAll("by", "lease")
                ? ReadConsistency.lease()
                : words.skip("locally") ? ReadConsistency.local() : ReadConsistency.linearizable();
    return run -> consistency;
  }

  private static void ended(Run run, String name, Outcome outcome) {
    if (!name.isEmpty()) {
      run.trace.tell(StageTrace.Kind.REQUESTS, name, Outcomes.text(outcome));
    }
  }

  static long times(Words words) {
    if (!words.nextIsNumber()) {
      return 1;
    }
    long times = words.number("how many times");
    words.expect("times");
    return times;
  }

  private static int bytes(Words words) {
    if (!words.skip("of")) {
      return BYTES;
    }
    Words at = words.copy();
    int bytes = (int) words.numberUpTo(MAX_BYTES, "how many bytes");
    if (bytes < Long.BYTES) {
      throw at.error("8 bytes or more, because each command begins with an 8-byte number");
    }
    words.expect("bytes");
    return bytes;
  }

  /** Parses a step that proposes commands one at a time, and waits for each to commit. */
  private Step commit(Words words) {
    words.expect("commit");
    expectAt(words);
    Function<Run, String> member = members.one(words);
    long times = times(words);
    int bytes = bytes(words);
    return run -> {
      for (long i = 0; i < times; i++) {
        commit(run, member.apply(run), bytes);
      }
    };
  }

  static void commit(Run run, String member, int bytes) {
    Operation operation = run.stage.propose(member, bytes, TIMEOUT, outcome -> {});
    awaitCommitted(run, operation::outcome, TIMEOUT);
  }

  static void awaitCommitted(Run run, Supplier<@Nullable Object> outcome, Duration limit) {
    run.stage.await(() -> outcome.get() != null, limit);
    if (!Outcomes.is(outcome.get(), "committed")) {
      throw run.unmet("the command to be committed", Outcomes.clause("it", outcome.get()));
    }
  }

  private Step transfer(Words words) {
    words.expect("transfer");
    String name = names.declare(words, ScenarioNames.Kind.TRANSFER);
    words.expect("from");
    Function<Run, String> from = members.one(words);
    Function<Run, String> to = words.skip("to") ? members.one(words) : null;
    Duration timeout = words.skip("within") ? words.duration() : TIMEOUT;
    return run ->
        run.nameTransfer(
            name, run.stage.transfer(from.apply(run), to == null ? null : to.apply(run), timeout));
  }
}
