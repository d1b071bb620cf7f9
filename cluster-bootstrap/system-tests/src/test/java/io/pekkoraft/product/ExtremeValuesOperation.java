package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** Sends requests with values at the ends of their ranges. Snapshots must still work afterwards. */
final class ExtremeValuesOperation implements Operation {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final List<Duration> LONG_TIMES =
      List.of(
          ChronoUnit.FOREVER.getDuration(),
          Duration.ofNanos(Long.MAX_VALUE),
          Duration.ofMillis(Long.MAX_VALUE),
          Duration.ofNanos(1L << 62));

  @Override
  public String name() {
    return "extreme values";
  }

  @Override
  public void perform(Run run) {
    AppProcess process = run.any(run.deployment.users()).process();
    useLedger(run, process);
    if (run.mix.groups.contains(Group.STRUCTURES)) {
      useStructures(run, process);
    }
    run.elapse(200);
    AppProcess member = run.any(run.deployment.full()).process();
    for (Group group : run.mix.groups) {
      String failure =
          member.ask(() ->
              member
                  .member(group)
                  .snapshot(TIMEOUT)
                  .handle((index, failed) -> Objects.toString(failed, "")));
      run.require(
          failure.isEmpty(),
          Invariant.EXTREMES_ARE_SAFE,
          () -> "no snapshot of " + group.id + ": " + failure);
    }
  }

  private static void useLedger(Run run, AppProcess process) {
    RaftClient client = process.client;
    Supplier<byte[]> plain = () -> run.history.newCommand(LedgerCommand.Kind.PLAIN, 0).toBytes();
    byte[] timer = run.history.newCommand(LedgerCommand.Kind.ENDLESS_TIMER, 0).toBytes();
    process.ask(() -> client.propose(timer, run.any(LONG_TIMES)));
    process.ask(() -> client.propose(plain.get(), Duration.ZERO));
    process.ask(() -> client.session(run.any(LONG_TIMES)).propose(plain.get(), TIMEOUT));
    process.ask(
        () -> client.proposeOnce("at " + run.now(), run.any(LONG_TIMES), plain.get(), TIMEOUT));
    process.ask(
        () -> client.read(new byte[0], ReadConsistency.atMost(run.any(LONG_TIMES)), TIMEOUT));
  }

  private static void useStructures(Run run, AppProcess process) {
    RaftStructures structures = process.structures();
    RaftMap<String> map = structures.map("extremes", Codec.text());
    process.ask(() -> map.step().put("lasting", "", run.any(LONG_TIMES)).commit(TIMEOUT));
    process.ask(() -> map.step().put("renewed", "", Duration.ofMinutes(1)).commit(TIMEOUT));
    process.ask(() -> map.step().renew("renewed", run.any(LONG_TIMES)).commit(TIMEOUT));
    process.ask(() -> structures.counter("extreme").add(Long.MAX_VALUE, TIMEOUT));
    process.ask(() -> structures.counter("extreme").add(Long.MAX_VALUE, TIMEOUT));
    process.ask(() -> structures.lock("at " + run.now()).acquire(run.any(LONG_TIMES)));
    if (run.chance(0.5)) {
      process.ask(() -> map.withTimeout(TIMEOUT).put("large", "x".repeat(8_000)));
      RaftMap.Step<String> step = map.step();
      for (int i = 0; i < 1_000; i++) {
        step.ifAbsent("large");
      }
      process.ask(() -> step.commit(TIMEOUT));
    }
  }
}
