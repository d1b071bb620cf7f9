package io.pekkoraft.cluster.member;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.callback.Completions;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Waits until a member has read its log. The caller then records that the log exists, so that an
 * empty log at a later start is recognized as data loss.
 */
final class LogStartupWatch {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /**
   * The member counts as failed only after this many consecutive polls report a failure. One poll
   * is not enough, because a member that is too busy to answer also appears to have failed.
   */
  private static final int MAX_FAILED_POLLS = 20;

  private final ActorSystem<?> system;
  private final RaftGroup member;
  private final BooleanSupplier isOver;
  private final Runnable founded;
  private final Consumer<String> failed;

  private LogStartupWatch(
      ActorSystem<?> system,
      RaftGroup member,
      BooleanSupplier isOver,
      Runnable founded,
      Consumer<String> failed) {
    this.system = system;
    this.member = member;
    this.isOver = isOver;
    this.founded = founded;
    this.failed = failed;
  }

  /**
   * Polls the member's status in the background, and then calls {@code founded} or {@code failed}.
   *
   * @param isOver ends the polling without a callback if it returns true
   * @param failed receives the reason for the member's failure
   */
  static void await(
      ActorSystem<?> system,
      RaftGroup member,
      BooleanSupplier isOver,
      Runnable founded,
      Consumer<String> failed) {
    new LogStartupWatch(system, member, isOver, founded, failed).poll(0);
  }

  private void poll(int failedPolls) {
    // The callback writes to disk, so it must not run on the members' dispatcher.
    member
        .status()
        .thenAcceptAsync(
            status -> onStatus(status, failedPolls), Completions.of(system).forBlocking());
  }

  private void onStatus(RaftStatus status, int failedPolls) {
    boolean hasFailed = status.role() == Role.FAILED;
    if (isOver.getAsBoolean()) {
      return;
    }
    if (hasFailed && failedPolls == MAX_FAILED_POLLS) {
      failed.accept(status.reason());
    } else if (hasFailed || status.role() == Role.RECOVERING) {
      int polls = hasFailed ? failedPolls + 1 : 0;
      system.scheduler().scheduleOnce(POLL_INTERVAL, () -> poll(polls), system.executionContext());
    } else {
      founded.run();
    }
  }
}
