package io.pekkoraft.cluster.member;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.callback.Completions;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;

/** Waits until a member has read its log. From then on, an empty log means that it was lost. */
final class FoundedLog {
  private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(50);

  /** A member that is too busy to answer looks like a failed one, but not so often in a row. */
  private static final int LOOKS_UNTIL_BELIEVED_FAILED = 20;

  private final ActorSystem<?> system;
  private final RaftGroup member;
  private final BooleanSupplier isOver;
  private final Runnable founded;
  private final Consumer<String> failed;

  private FoundedLog(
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
   * Returns at once; one of the last two is called later, unless it is over before.
   *
   * @param isOver whether the member is of no interest any more
   * @param failed told why the member takes no part
   */
  static void await(
      ActorSystem<?> system,
      RaftGroup member,
      BooleanSupplier isOver,
      Runnable founded,
      Consumer<String> failed) {
    new FoundedLog(system, member, isOver, founded, failed).look(0);
  }

  private void look(int failedLooks) {
    // A founded log is marked on disk, and the members' thread must not wait for that.
    member
        .status()
        .thenAcceptAsync(
            status -> onStatus(status, failedLooks), Completions.of(system).forBlocking());
  }

  private void onStatus(RaftStatus status, int failedLooks) {
    boolean hasFailed = status.role() == Role.FAILED;
    if (isOver.getAsBoolean()) {
      return;
    }
    if (hasFailed && failedLooks == LOOKS_UNTIL_BELIEVED_FAILED) {
      failed.accept(status.reason());
    } else if (hasFailed || status.role() == Role.RECOVERING) {
      int looks = hasFailed ? failedLooks + 1 : 0;
      system
          .scheduler()
          .scheduleOnce(LOOK_AGAIN_AFTER, () -> look(looks), system.executionContext());
    } else {
      founded.run();
    }
  }
}
