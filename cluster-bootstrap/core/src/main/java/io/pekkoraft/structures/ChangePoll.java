package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Wakes the waiters of a process without a member. One query names the prefixes that they wait for,
 * and the leader {@linkplain HeldPolls holds it} until something with such a prefix changes. If the
 * leader cannot hold it, the next query follows after a pause. Followers are not asked, because
 * they may be cut off from the group. Thread-safe.
 */
final class ChangePoll {
  /** A prefix outlasts its waiters for so long, because a watch waits anew after each change. */
  private static final long LINGER_NANOS = Duration.ofSeconds(1).toNanos();

  /** Shortened prefixes also cover other keys. This pause limits what their changes cost. */
  private static final Duration PAUSE_AFTER_OTHERS = Duration.ofMillis(20);

  private final RaftStructures structures;
  private final Changes changes;
  private final TimeAndChance time;

  /** The prefixes of the waiters that the present query does not cover. */
  private final Set<String> uncovered = new LinkedHashSet<>();

  private long client;
  private Prefixes prefixes = Prefixes.NONE;
  private boolean areShortened;
  private long collectedNanos;
  private boolean isPolling;

  /** Whether a query is under way, and the leader has not been asked to end it. */
  private boolean mayBeHeld;

  /** The epoch to which {@link Changes#index} belongs. */
  private volatile long polledEpoch;

  /** The {@linkplain Poller stamp} of the state to which that index belongs. */
  private volatile long polledStamp;

  private volatile boolean hasFailed;

  ChangePoll(RaftStructures structures, Changes changes, TimeAndChance time) {
    this.structures = structures;
    this.changes = changes;
    this.time = time;
  }

  /** Returns whether the last query timed out, or met a failed member. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Call this after a waiter has registered with the {@link Changes}, and before it reads. */
  void cover(String prefix) {
    boolean begins;
    synchronized (this) {
      begins = !isPolling;
      isPolling = true;
      if (!prefixes.cover(prefix)) {
        uncovered.add(prefix);
      }
    }
    if (begins) {
      poll();
    } else {
      endIfTooNarrow();
    }
  }

  private void poll() {
    long epoch = structures.epoch();
    Query query;
    synchronized (this) {
      updatePrefixes();
      isPolling = changes.isAwaited() && !prefixes.all().isEmpty();
      if (!isPolling) {
        return;
      }
      client = client == 0 ? time.newBootId() : client;
      Poller poller = new Poller(client, polledStamp, time.newBootId());
      query = new Query(Query.Kind.CHANGED, prefixes.text(), poller.text(), changes.index());
    }
    CompletionStage<TypedOutcome<Answer>> asked = ask(query);
    synchronized (this) {
      mayBeHeld = true;
    }
    var unused = asked.thenAccept(result -> answered(result, epoch));
    endIfTooNarrow();
  }

  private void updatePrefixes() {
    long now = time.monotonicNanos();
    if (prefixes.all().isEmpty() || now - collectedNanos >= LINGER_NANOS) {
      collectedNanos = now;
      areShortened = false;
      setPrefixes(changes.awaitedPrefixes());
    } else if (!uncovered.isEmpty()) {
      uncovered.addAll(prefixes.all());
      setPrefixes(uncovered);
    }
    uncovered.clear();
  }

  private void setPrefixes(Collection<String> awaited) {
    prefixes = Prefixes.covering(awaited);
    areShortened |= !new HashSet<>(prefixes.all()).containsAll(awaited);
  }

  /** Has the leader answer the held query, so that the next one can cover the new waiters. */
  private void endIfTooNarrow() {
    Query end;
    synchronized (this) {
      if (uncovered.isEmpty() || !mayBeHeld) {
        return;
      }
      mayBeHeld = false;
      end = new Query(Query.Kind.CHANGED, "", new Poller(client, 0, 0).text(), 0);
    }
    var unused = ask(end);
  }

  private CompletionStage<TypedOutcome<Answer>> ask(Query query) {
    return structures.ask(query, ReadConsistency.lease(), ChangeFeed.READ_TIMEOUT);
  }

  private void answered(TypedOutcome<Answer> result, long askedInEpoch) {
    List<String> unasked;
    boolean coversOthers;
    synchronized (this) {
      coversOthers = areShortened;
      mayBeHeld = false;
      unasked = List.copyOf(uncovered);
    }
    hasFailed =
        result instanceof TypedOutcome.Unanswered<Answer>(Outcome why)
            && (why instanceof Outcome.MemberFailed || why instanceof Outcome.TimedOut);
    Duration pause =
        result.isAnswered()
            ? tell(result.answer(), askedInEpoch, unasked, coversOthers)
            : ChangeFeed.PAUSE;
    if (pause.isZero()) {
      poll();
    } else {
      structures.schedule(pause, this::poll);
    }
  }

  /**
   * Wakes the waiters that the answer may concern. A new epoch may have a different state at the
   * same index, so it wakes all.
   *
   * @param unasked the prefixes about which the answer says nothing
   * @return the time until the next query
   */
  private Duration tell(
      Answer answer, long askedInEpoch, List<String> unasked, boolean coversOthers) {
    long changed = answer.numbers().get(0);
    boolean hasStamp = answer.numbers().size() > 1;
    boolean isForgotten = answer.status() == Answer.Status.FORGOTTEN;
    boolean isOtherEpoch = askedInEpoch != polledEpoch || askedInEpoch != structures.epoch();
    polledEpoch = askedInEpoch;
    polledStamp = hasStamp ? answer.numbers().get(1) : polledStamp;
    if (hasStamp && !isForgotten && !isOtherEpoch) {
      List<String> names = new ArrayList<>(unasked);
      answer.items().forEach(item -> names.add(item.key()));
      boolean hasWoken = changes.tell(changed, names);
      if (coversOthers && !hasWoken && !names.isEmpty()) {
        return PAUSE_AFTER_OTHERS;
      }
    } else if (changed != changes.index() || isForgotten || isOtherEpoch) {
      changes.tellAll(changed);
    }
    return hasStamp ? Duration.ZERO : ChangeFeed.PAUSE;
  }
}
