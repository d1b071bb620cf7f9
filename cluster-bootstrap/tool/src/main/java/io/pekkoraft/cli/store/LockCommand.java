package io.pekkoraft.cli.store;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cli.options.NodeOptions;
import io.pekkoraft.cluster.membership.MembersResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code raft lock}. */
@Command(
    name = "lock",
    customSynopsis = "raft lock [OPTIONS] NAME -- COMMAND [ARGUMENT...]",
    description = {
      "Run a command while holding a lock.",
      "The lock is renewed while the command runs, and released when the command ends. The command"
          + " finds the fencing token in PEKKO_RAFT_LOCK_TOKEN. If the lock is lost, the command"
          + " gets SIGTERM, and then SIGKILL.",
      "The exit code is the command's own, or 75 if the lock was not obtained, 76 if it was lost,"
          + " and 127 if the command cannot be started."
    },
    footer = {
      "  raft lock nightly-report -- ./report.sh",
      "  raft lock migration --wait 0 -- sh -c 'migrate --fence $PEKKO_RAFT_LOCK_TOKEN'"
    })
public final class LockCommand extends Subcommand {
  private static final int NOT_OBTAINED = 75;
  private static final int LOST = 76;
  private static final int CANNOT_START = 127;

  @Parameters(index = "0", paramLabel = "NAME", description = "The lock.")
  String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The program and its arguments. No shell is involved.")
  List<String> command = new ArrayList<>();

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description =
          "How long the lock stays held after this process is killed or cut off. Default: 15s.")
  Duration timeToLive = Duration.ofSeconds(15);

  @Option(
      names = "--permits",
      paramLabel = "N",
      description = "Let N holders run at once. All holders must give the same number. Default: 1.")
  int permits = 1;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "How long to wait for the lock. Default: no limit.")
  Duration wait = Duration.ofDays(36_500);

  @Mixin NodeOptions nodes = new NodeOptions();

  @Spec @Nullable CommandSpec spec;

  @Override
  protected boolean printsData() {
    return true;
  }

  @Override
  protected int run(Console console) throws IOException, InterruptedException {
    if (name.isEmpty() || permits < 1 || timeToLive.toSeconds() < 1) {
      throw new IllegalArgumentException(
          "a lock needs a name, at least one permit, and a --ttl of at least 1s");
    }
    if (!isCommandIntact()) {
      throw new IllegalArgumentException(
          "put -- before the command: raft lock [OPTIONS] NAME -- COMMAND");
    }
    Lock lock = new Lock(new Store(nodes.group(console)), name, timeToLive, permits);
    try (GuardedProcess process = new GuardedProcess()) {
      long token;
      try {
        token =
            lock.acquire(
                Deadline.in(wait),
                holders -> console.progress("waiting for " + name + ": " + holders));
      } catch (RequestFailedException failed) {
        console.fail("the lock was not obtained", failed);
        giveUp(lock);
        return NOT_OBTAINED;
      }
      console.clearProgress();
      int code;
      try {
        code = process.run(command, token, lock);
      } catch (IOException failed) {
        console.fail(
            "not done",
            RequestFailedException.refused("NotStarted", String.valueOf(failed.getMessage())));
        code = CANNOT_START;
      }
      String loss = process.loss();
      if (!release(console, lock) && loss.isEmpty()) {
        loss = "it was released by somebody else";
      }
      if (!loss.isEmpty()) {
        console.fail(
            "the lock was lost",
            new RequestFailedException("LockLost", MembersResponse.MAY_BE_DONE, loss));
      }
      return loss.isEmpty() ? code : LOST;
    }
  }

  /**
   * Returns whether the command to run still has all its arguments after picocli's parsing. Without
   * {@code --}, picocli would take an argument such as {@code --json} as an option of {@code raft
   * lock}.
   */
  private boolean isCommandIntact() {
    List<String> words = Objects.requireNonNull(spec).commandLine().getParseResult().originalArgs();
    return words.subList(words.size() - command.size(), words.size()).equals(command);
  }

  /**
   * Tries to release the lock after a failed acquisition, because an unanswered request may have
   * been granted. If the release fails, the lock expires.
   */
  private static void giveUp(Lock lock) {
    boolean unused = Thread.interrupted();
    try {
      lock.release();
    } catch (RequestFailedException alreadyReported) {
      // The release failed for the same reason as the acquisition, and that reason has already been
      // reported.
    }
  }

  private static boolean release(Console console, Lock lock) {
    try {
      return lock.release();
    } catch (RequestFailedException failed) {
      console.say("the lock was not released, and will expire: " + failed.detail());
      return true;
    }
  }
}
