package io.pekkoraft.product;

import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a callback that proposes a command and then blocks, as {@code join()} does. The command must
 * be answered while the callback is blocked.
 */
final class BlockingCallbackOperation implements Operation {
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  @Override
  public String name() {
    return "blocking callback";
  }

  @Override
  public double weight() {
    return 0.5;
  }

  @Override
  public void perform(Run run) {
    AppProcess process = run.any(run.deployment.users()).process();
    boolean wasAnswered =
        process.ask(() ->
            propose(run, process)
                .thenApply(first -> {
                  CompletableFuture<Outcome> second = propose(run, process);
                  run.world.work(TIMEOUT.multipliedBy(2));
                  return second.isDone();
                }));
    run.require(
        wasAnswered,
        Invariant.CALLBACKS_DO_NOT_STALL,
        () -> "nothing was answered at " + process.node + " while a callback blocked");
  }

  private static CompletableFuture<Outcome> propose(Run run, AppProcess process) {
    byte[] command = run.history.newCommand(LedgerCommand.Kind.PLAIN, 0).toBytes();
    return process.client.propose(command, TIMEOUT).toCompletableFuture();
  }
}
