package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * Proposes commands with idempotency keys, and retries them on random processes, even after a
 * success. In a third of the runs, a flood of extra keys fills the key table. The members have
 * different size limits for that table, and each leader then records its own limit in the log. The
 * regular keys must not be evicted.
 */
final class OnceWorkload implements Workload {
  private static final String KIND = "a command with a key";
  private static final int ATTEMPTS = 4;
  private static final int FLOOD_BATCHES = 36;
  private static final int KEYS_PER_BATCH = 100;
  private static final Duration FLOOD_KEPT = Duration.ofSeconds(5);

  /**
   * This timeout is too short for the client to retry a flood command. After a retry, the delayed
   * first attempt could arrive when the key has already expired, and be applied again.
   */
  private static final Duration FLOOD_TIMEOUT = Duration.ofMillis(200);

  private final Run run;

  /** The number of confirmed commands until the flood starts, or negative if no flood is due. */
  private int untilFlood;

  OnceWorkload(Run run) {
    this.run = run;
    SplittableRandom random = run.mix.stream("flood of keys");
    untilFlood = random.nextInt(3) == 0 ? random.nextInt(60) : -1;
  }

  /** Returns a key table size that the flood can fill, and that differs between members. */
  static long tableBytes(Node node) {
    return (1 << 20) + 1024L * Math.floorMod(node.toString().hashCode(), 32);
  }

  @Override
  public void start(AppProcess process) {
    process.expect(Group.LEDGER, KIND);
    process.every(
        400, () -> propose(process, run.history.newCommand(LedgerCommand.Kind.PLAIN, 0), 1));
  }

  private void flood(AppProcess process, int batch) {
    for (int i = 0; i < KEYS_PER_BATCH; i++) {
      LedgerCommand command = run.history.newCommand(LedgerCommand.Kind.PLAIN, 0);
      String key = "%0255d".formatted(command.id());
      run.history.propose(
          process,
          command,
          FLOOD_TIMEOUT,
          (bytes, timeout) -> process.client.proposeOnce(key, FLOOD_KEPT, bytes, timeout),
          outcome -> {
            if (outcome.cause() == Cause.KEYS_FULL) {
              run.story.reached(Situation.KEY_TABLE_FULL);
            }
          });
    }
    if (batch < FLOOD_BATCHES) {
      process.after(50, () -> flood(process, batch + 1));
    }
  }

  private void propose(AppProcess process, LedgerCommand command, int attempt) {
    Era era = run.history.era();
    Duration timeout = Duration.ofMillis(run.random.nextInt(1, 1_000));
    process.request(
        KIND,
        timeout,
        process.client.proposeOnce(
            "key " + command.id(), Duration.ofHours(1), command.toBytes(), timeout),
        outcome -> {
          if (outcome instanceof Outcome.Committed committed) {
            run.history.confirm(process, command, era, committed);
            process.served(KIND, command.sentNanos());
            if (untilFlood-- == 0) {
              run.story.tell(process.node + " floods the table of keys");
              process.after(0, () -> flood(process, 1));
            }
          }
          if (attempt < ATTEMPTS && (!(outcome instanceof Outcome.Committed) || run.chance(0.2))) {
            retry(command, attempt + 1);
          }
        });
  }

  private void retry(LedgerCommand command, int attempt) {
    AppProcess other = run.any(run.deployment.users()).process();
    run.story.reached(Situation.RETRY_AT_ANOTHER_PROCESS);
    other.after(run.random.nextInt(1_000), () -> propose(other, command, attempt));
  }
}
