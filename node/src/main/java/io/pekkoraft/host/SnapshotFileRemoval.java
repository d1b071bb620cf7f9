package io.pekkoraft.host;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.time.Deadlines;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * Runs one call of {@link HostedMember#removeSnapshotFiles}. A member deletes old snapshots only
 * when it has stored a newer one. So each round writes a log entry, has the state machine commit
 * its database as a new snapshot, and checks whether the old files are gone. The rounds repeat
 * until they are.
 */
final class SnapshotFileRemoval {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);

  private final ActorSystem<?> system;
  private final SnapshotFiles files;
  private final Supplier<CompletionStage<Outcome>> write;
  private final LongFunction<CompletionStage<?>> commit;
  private final CompletableFuture<Done> result = new CompletableFuture<>();

  /**
   * The index of the first entry that this removal has written, or 0 if there is none yet. All
   * snapshots before that index must be removed.
   */
  private volatile long firstIndex;

  /**
   * @param write proposes a command that changes nothing
   * @param commit commits the database at the given index or a later one, and releases older
   *     snapshots
   */
  SnapshotFileRemoval(
      ActorSystem<?> system,
      SnapshotFiles files,
      Supplier<CompletionStage<Outcome>> write,
      LongFunction<CompletionStage<?>> commit) {
    this.system = system;
    this.files = files;
    this.write = write;
    this.commit = commit;
  }

  CompletionStage<Done> start(Duration timeout) {
    var limited =
        Deadlines.fail(
            system,
            result,
            timeout,
            "the files of an earlier backup or transfer have not been removed: that operation may"
                + " still be running, or the group has no leader");
    round(FIRST_PAUSE);
    return limited;
  }

  private void round(Duration pause) {
    if (result.isDone()) {
      return;
    }
    var unused =
        write
            .get()
            .thenCompose(this::commitIfWritten)
            .thenCompose(committed -> after(pause))
            .thenApplyAsync(
                paused -> areFilesGone(),
                system
                    .dispatchers()
                    .lookup(DispatcherSelector.fromConfig("pekko-raft.blocking-dispatcher")))
            .whenComplete((areGone, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failure);
              } else if (areGone) {
                result.complete(Done.done());
              } else {
                Duration doubled = pause.multipliedBy(2);
                round(doubled.compareTo(LONGEST_PAUSE) < 0 ? doubled : LONGEST_PAUSE);
              }
            });
  }

  private CompletionStage<?> commitIfWritten(Outcome outcome) {
    if (outcome instanceof Outcome.MemberFailed failed) {
      return CompletableFuture.failedFuture(new IOException(failed.reason()));
    }
    if (!(outcome instanceof Outcome.Committed committed)) {
      return CompletableFuture.completedFuture(Done.done()); // the next round tries again
    }
    if (firstIndex == 0) {
      firstIndex = committed.index();
    }
    return commit.apply(committed.index());
  }

  private CompletionStage<Done> after(Duration pause) {
    return Deadlines.complete(system, new CompletableFuture<>(), pause, Done::done);
  }

  private boolean areFilesGone() {
    try {
      return firstIndex > 0 && !files.hasFilesOfListsBefore(firstIndex);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }
}
