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
 * Wakes the watches and lock waiters of one {@link RaftStructures}, and reads for them. Beside a
 * member the state machine wakes them. Otherwise the leader is asked at intervals, since any other
 * member may be cut off.
 */
final class ChangeFeed {
  /** How often a process without a member asks whether anything has changed, if it waits. */
  private static final Duration POLL = Duration.ofMillis(200);

  private static final Duration LOOK = Duration.ofSeconds(5);

  private final RaftStructures structures;
  private final Changes changes;
  private final WatchReader.Origin origin;
  private boolean isPolling;

  /** The epoch of {@link Changes#index} after the last poll. */
  private volatile long polledEpoch;

  /** The waiters, and the holders of keys. */
  private final Set<Following> followings = ConcurrentHashMap.newKeySet();

  private volatile boolean hasPollFailed;
  private volatile long lastPulseIndex;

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

  /** Lets it look at once, and whenever something with this prefix may have changed. */
  void follow(Following one, String prefix) {
    followings.add(one);
    one.begin(changes, prefix, () -> followings.remove(one));
    keepPolling();
  }

  /** Makes the watches look again, so that they find their {@link RaftStructures} closed. */
  void wakeWatches() {
    changes.wakeAll();
  }

  private CompletableFuture<Boolean> next(String prefix) {
    CompletableFuture<Boolean> next = changes.next(prefix);
    keepPolling();
    return next;
  }

  /**
   * Reads a state that has the last known change, and the entry at {@code notBefore}.
   *
   * @return if it is not {@code Answered}, after a pause; never, if the actor system has ended
   */
  CompletionStage<TypedOutcome<Answer>> look(Query query, long notBefore) {
    ReadConsistency consistency =
        origin.isHere()
            ? ReadConsistency.notBefore(Math.max(notBefore, changes.index()))
            : ReadConsistency.lease(); // needs no index, which might be of an earlier epoch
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

  /**
   * Called after each committed pulse of a session. A follower whose state machine has thrown, or
   * blocks, still forwards commands. So the session would last although its waiters and the holders
   * of its keys see no change any more. The member is asked only if there is a sign of that.
   */
  void endIfMemberStopped(SessionLease lease, long pulseIndex) {
    long applied = changes.applied();
    boolean isBehind = origin.isHere() ? applied < lastPulseIndex : hasPollFailed;
    lastPulseIndex = pulseIndex;
    if (!isBehind || followings.isEmpty()) {
      return;
    }
    // An outage of the group that lasts this long ends the session anyway.
    Duration patience = Collections.max(List.of(LOOK, structures.timeToLive()));
    var unused =
        structures
            .ask(new Query(Query.Kind.CHANGED, "", "", 0), ReadConsistency.lease(), patience)
            .thenAccept(
                result -> {
                  boolean standsStill =
                      origin.isHere() ? changes.applied() == applied : hasPollFailed;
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
            .ask(new Query(Query.Kind.CHANGED, "", "", 0), ReadConsistency.lease(), LOOK)
            .thenAccept(
                result -> {
                  hasPollFailed = isMemberFailure(result) || isTimeout(result);
                  if (result instanceof TypedOutcome.Answered<Answer> done) {
                    polled(done.answer().numbers().get(0));
                  }
                  structures.schedule(POLL, this::poll);
                });
  }

  /** In a new epoch the index of the last change may be lower, or the same. */
  private void polled(long changed) {
    long epoch = origin.client().epoch();
    if (changed != changes.index() || epoch != polledEpoch) {
      polledEpoch = epoch;
      changes.tellAll(changed);
    }
  }
}
