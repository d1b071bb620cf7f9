package io.pekkoraft.structures;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Wakes the watches and lock waiters of one {@link RaftStructures}, and reads for them. */
final class ChangeFeed {
  /** How often a process without a member asks whether anything has changed, if it waits. */
  private static final Duration POLL = Duration.ofMillis(200);

  private static final Duration LOOK = Duration.ofSeconds(5);

  private final RaftStructures structures;
  private final Changes changes;
  private final boolean isHere;
  private boolean isPolling;

  ChangeFeed(RaftStructures structures, @Nullable Structures here) {
    this.structures = structures;
    this.changes = here == null ? new Changes() : here.changes();
    this.isHere = here != null;
  }

  /** Lets it look at once, and whenever something that begins so may have changed. */
  void follow(Following one, String prefix) {
    one.begin(changes, prefix);
    synchronized (this) {
      if (isHere || isPolling) {
        return;
      }
      isPolling = true;
    }
    poll();
  }

  /**
   * Reads what is known to have changed.
   *
   * @return if it is not {@code Answered}, after a pause; never, if the actor system has ended
   */
  CompletionStage<TypedOutcome<Answer>> look(Query query, long notBefore) {
    return look(query, ReadConsistency.notBefore(Math.max(notBefore, changes.index())));
  }

  /** As {@link #look(Query, long)}. */
  CompletionStage<TypedOutcome<Answer>> look(Query query, ReadConsistency consistency) {
    return structures
        .ask(query, consistency, LOOK)
        .thenCompose(
            result -> {
              if (result instanceof TypedOutcome.Answered) {
                return CompletableFuture.completedFuture(result);
              }
              return structures
                  .pause(POLL)
                  .thenCompose(
                      passed ->
                          passed
                              ? CompletableFuture.completedFuture(result)
                              : new CompletableFuture<>());
            });
  }

  /** One small read for all who wait in this process. */
  private void poll() {
    synchronized (this) {
      if (!changes.isAwaited()) {
        isPolling = false;
        return;
      }
    }
    var unused =
        structures
            .ask(new Query(Query.Kind.CHANGED, "", "", 0), ReadConsistency.local(), LOOK)
            .thenAccept(
                result -> {
                  if (result instanceof TypedOutcome.Answered<Answer> done
                      && done.answer().numbers().get(0) > changes.index()) {
                    changes.tellAll(done.answer().numbers().get(0));
                  }
                  structures.schedule(POLL, this::poll);
                });
  }
}
