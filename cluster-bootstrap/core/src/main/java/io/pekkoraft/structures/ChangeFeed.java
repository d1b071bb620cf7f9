package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the watches and lock waiters of one {@link RaftStructures}, and runs their reads. If the
 * process runs a member, that member's state machine signals changes. Otherwise a {@link
 * ChangePoll} does.
 */
final class ChangeFeed {
  /** The time before a read is repeated that has failed or found nothing. */
  static final Duration PAUSE = Duration.ofMillis(200);

  static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  private final RaftStructures structures;
  private final Changes changes;
  private final WatchReader.Origin origin;
  private final ChangePoll poll;

  /**
   * The read loops of the requests that wait for a lock or key, and of the ephemeral keys that this
   * process holds.
   */
  private final Set<ReadLoop> readLoops = ConcurrentHashMap.newKeySet();

  private volatile long lastKeepAliveIndex;

  ChangeFeed(
      RaftStructures structures,
      ActorSystem<?> system,
      RaftClient client,
      @Nullable Structures here) {
    this.structures = structures;
    this.changes = here == null ? new Changes() : here.changes();
    this.poll = new ChangePoll(structures, changes, TimeAndChance.of(system));
    this.origin =
        new WatchReader.Origin(
            system, client, here != null, this::next, Completions.of(system).executor());
  }

  WatchReader.Origin origin() {
    return origin;
  }

  /**
   * Runs the loop's read now, and again whenever a key or lock with this prefix may have changed.
   */
  void follow(ReadLoop one, String prefix) {
    readLoops.add(one);
    one.begin(changes, prefix, () -> readLoops.remove(one));
    keepPolling(prefix);
    one.wake(); // the state may have changed before the subscription
  }

  /** Wakes all watches, so that they notice that their {@link RaftStructures} is closed. */
  void wakeWatches() {
    changes.wakeAll();
  }

  private ChangeWait next(String prefix) {
    ChangeWait next = changes.next(prefix);
    keepPolling(prefix);
    return next;
  }

  /**
   * Reads a state that includes the last known change and the entry at {@code notBefore}.
   *
   * @return the outcome. A failure is delivered after a pause, so that the caller does not retry at
   *     once. It is never delivered if the actor system has terminated
   */
  CompletionStage<TypedOutcome<Answer>> look(Query query, long notBefore) {
    ReadConsistency consistency =
        origin.isHere()
            ? ReadConsistency.notBefore(Math.max(notBefore, changes.index()))
            : ReadConsistency.lease(); // a polled index may be from an earlier epoch
    return structures
        .ask(query, consistency, READ_TIMEOUT)
        .thenCompose(result -> {
          if (result instanceof TypedOutcome.Answered) {
            return CompletableFuture.completedFuture(result);
          }
          return structures
              .pause(PAUSE)
              .thenCompose(passed ->
                  passed ? CompletableFuture.completedFuture(result) : new CompletableFuture<>());
        });
  }

  /**
   * Ends the session if the member that serves this process has stopped applying entries. Called
   * after each committed keep-alive. A follower with a failed or blocked state machine still
   * forwards keep-alives. Without this check, the session would survive although the lock waiters
   * and key holders that use it see no more changes. The member is probed only if it lags or a poll
   * has failed.
   */
  void endIfMemberStopped(SessionLease lease, long keepAliveIndex) {
    long applied = changes.applied();
    boolean isBehind = origin.isHere() ? applied < lastKeepAliveIndex : poll.hasFailed();
    lastKeepAliveIndex = keepAliveIndex;
    if (!isBehind || readLoops.isEmpty()) {
      return;
    }
    // The probe waits for at least the session's time to live. A longer outage would end the
    // session anyway.
    Duration patience = Collections.max(List.of(READ_TIMEOUT, structures.timeToLive()));
    var unused =
        structures
            .ask(new Query(Query.Kind.CHANGED, "", "", 0), ReadConsistency.lease(), patience)
            .thenAccept(result -> {
              boolean standsStill =
                  origin.isHere() ? changes.applied() == applied : poll.hasFailed();
              if (isMemberFailure(result) || (isTimeout(result) && standsStill)) {
                lease.end();
              }
            });
  }

  private static boolean isMemberFailure(TypedOutcome<Answer> result) {
    return result instanceof TypedOutcome.Unanswered<Answer> refused
        && refused.why() instanceof Outcome.MemberFailed;
  }

  private static boolean isTimeout(TypedOutcome<Answer> result) {
    return result instanceof TypedOutcome.Unanswered<Answer> refused
        && refused.why() instanceof Outcome.TimedOut;
  }

  private void keepPolling(String prefix) {
    if (!origin.isHere()) {
      poll.cover(prefix);
    }
  }
}
