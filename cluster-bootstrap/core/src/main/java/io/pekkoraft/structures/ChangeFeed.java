package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.callback.Completions;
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
 * process runs a member, that member's state machine signals changes. Otherwise the feed polls the
 * leader. It does not poll a follower, because a follower may be cut off from the group.
 */
final class ChangeFeed {
  /** The polling interval of a process without a member. */
  private static final Duration POLL = Duration.ofMillis(200);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  private final RaftStructures structures;
  private final Changes changes;
  private final WatchReader.Origin origin;
  private boolean isPolling;

  /** The epoch to which {@link Changes#index} belonged at the last poll. */
  private volatile long polledEpoch;

  /**
   * The read loops of the requests that wait for a lock or key, and of the ephemeral keys that this
   * process holds.
   */
  private final Set<ReadLoop> readLoops = ConcurrentHashMap.newKeySet();

  private volatile boolean hasPollFailed;
  private volatile long lastKeepAliveIndex;

  ChangeFeed(
      RaftStructures structures,
      ActorSystem<?> system,
      RaftClient client,
      @Nullable Structures here) {
    this.structures = structures;
    this.changes = here == null ? new Changes() : here.changes();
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
    keepPolling();
  }

  /** Wakes all watches, so that they notice that their {@link RaftStructures} is closed. */
  void wakeWatches() {
    changes.wakeAll();
  }

  private CompletableFuture<Boolean> next(String prefix) {
    CompletableFuture<Boolean> next = changes.next(prefix);
    keepPolling();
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
              .pause(POLL)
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
    boolean isBehind = origin.isHere() ? applied < lastKeepAliveIndex : hasPollFailed;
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
              boolean standsStill = origin.isHere() ? changes.applied() == applied : hasPollFailed;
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

  private void keepPolling() {
    synchronized (this) {
      if (origin.isHere() || isPolling) {
        return;
      }
      isPolling = true;
    }
    structures.schedule(POLL, this::poll);
  }

  /** Sends one small read on behalf of all waiters. */
  private void poll() {
    synchronized (this) {
      if (!changes.isAwaited()) {
        isPolling = false;
        return;
      }
    }
    var unused =
        structures
            .ask(new Query(Query.Kind.CHANGED, "", "", 0), ReadConsistency.lease(), READ_TIMEOUT)
            .thenAccept(result -> {
              hasPollFailed = isMemberFailure(result) || isTimeout(result);
              if (result instanceof TypedOutcome.Answered<Answer> done) {
                polled(done.answer().numbers().get(0));
              }
              structures.schedule(POLL, this::poll);
            });
  }

  /**
   * Wakes the waiters if the index of the last change or the epoch differs from the previous poll.
   * A new epoch may have a different state at the same index.
   */
  private void polled(long changed) {
    long epoch = origin.client().epoch();
    if (changed != changes.index() || epoch != polledEpoch) {
      polledEpoch = epoch;
      changes.tellAll(changed);
    }
  }
}
