package io.pekkoraft.machine;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.machine.EffectTable.Waiting;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.InternalRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs effects while this member is the leader. Each effect is retried until it succeeds. The
 * runner then proposes an entry that records the success, and repeats the proposal until the entry
 * is applied. The leader drives both steps by calling {@link #poll}. Used only by the thread that
 * runs the state machine.
 *
 * <p>An attempt needs a place. It gives the place up when it fails or is overdue, and the places go
 * to the effects in the order in which they became ready, so each gets its turn. That turn can be
 * far away behind thousands of bad effects. So while attempts fail or are overdue, a second set of
 * places serves the newest effects.
 */
final class EffectRunner {
  static final int MOST_AT_ONCE = 64;

  /** The time after which an attempt is overdue. It still counts if it ends later. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The pause before the second retry. It roughly doubles after each further failure. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int MAX_DOUBLINGS = 7;

  private static final class Attempt {
    final Waiting waiting;
    final long begunNanos;
    boolean hasSucceeded;
    @Nullable InternalRequest doneRequest;

    Attempt(Waiting waiting, long begunNanos) {
      this.waiting = waiting;
      this.begunNanos = begunNanos;
    }
  }

  private record Ending(Attempt attempt, @Nullable Throwable failure) {}

  private record Retry(Waiting waiting, long dueNanos) {}

  private final Deque<Waiting> untried = new ArrayDeque<>();
  private final Queue<Retry> retries =
      new PriorityQueue<>((one, other) -> Long.signum(one.dueNanos - other.dueNanos));

  /** The attempts that have a place. A successful one keeps it until the log records that. */
  private final Set<Attempt> inTurn = new LinkedHashSet<>();

  private final Set<Attempt> overtaking = new LinkedHashSet<>();

  /** Filled by any thread that completes the stage of an attempt. */
  private final Queue<Ending> endings = new ConcurrentLinkedQueue<>();

  private @Nullable Waiting newestSeen;

  /** When an attempt last failed or became overdue, or null if none has. */
  private @Nullable Long troubleNanos;

  /** Starts the attempts that are due, and returns the requests that record successes. */
  List<ClientRequest> poll(EffectTable table, MachineAdapter machine, long nowNanos) {
    for (Waiting added : table.after(newestSeen)) {
      untried.add(added);
      newestSeen = added;
    }
    for (Ending ending = endings.poll(); ending != null; ending = endings.poll()) {
      ended(ending.attempt, ending.failure, machine, nowNanos);
    }
    List<ClientRequest> done = new ArrayList<>();
    review(inTurn, done, nowNanos);
    review(overtaking, done, nowNanos);
    fill(inTurn, () -> nextInTurn(nowNanos), machine, nowNanos);
    if (troubleNanos != null && nowNanos - troubleNanos < 2 * PATIENCE_NANOS) {
      fill(overtaking, untried::pollLast, machine, nowNanos);
    }
    return done;
  }

  private void ended(
      Attempt attempt, @Nullable Throwable failure, MachineAdapter machine, long nowNanos) {
    Waiting waiting = attempt.waiting;
    if (failure == null) {
      attempt.hasSucceeded = true;
      if (!overtaking.contains(attempt)) {
        inTurn.add(attempt); // an overdue one has no place
      }
      return;
    }
    inTurn.remove(attempt);
    overtaking.remove(attempt);
    troubleNanos = nowNanos;
    Throwable cause = Completions.cause(failure);
    int before = waiting.failures;
    waiting.failures = before + 1;
    waiting.lastFailure = cause.getClass().getName();
    machine.effectFailed(waiting.effect, cause, before == 0);
    long pauseNanos = PAUSE_NANOS * ((1L << Math.min(before, MAX_DOUBLINGS)) - 1);
    retries.add(new Retry(waiting, nowNanos + pauseNanos));
  }

  /** Frees the places that are no longer needed or deserved, and reports successes. */
  private void review(Set<Attempt> places, List<ClientRequest> done, long nowNanos) {
    for (var each = places.iterator(); each.hasNext(); ) {
      Attempt attempt = each.next();
      if (attempt.waiting.isRemoved) {
        each.remove();
      } else if (attempt.hasSucceeded) {
        if (attempt.doneRequest == null || attempt.doneRequest.isDone()) {
          attempt.doneRequest = new InternalRequest(attempt.waiting.removal());
          done.add(attempt.doneRequest);
        }
      } else if (nowNanos - attempt.begunNanos >= PATIENCE_NANOS) {
        each.remove();
        troubleNanos = nowNanos;
      }
    }
  }

  private @Nullable Waiting nextInTurn(long nowNanos) {
    Retry retry = retries.peek();
    Waiting first = untried.peek();
    boolean isRetryNext =
        retry != null && retry.dueNanos - (first == null ? nowNanos : first.arrivedNanos) <= 0;
    return isRetryNext ? retries.remove().waiting : untried.poll();
  }

  private void fill(
      Set<Attempt> places,
      Supplier<@Nullable Waiting> source,
      MachineAdapter machine,
      long nowNanos) {
    while (places.size() < MOST_AT_ONCE) {
      Waiting next = source.get();
      if (next == null) {
        return;
      }
      if (!next.isRemoved) {
        Attempt attempt = new Attempt(next, nowNanos);
        places.add(attempt);
        begin(attempt, machine);
      }
    }
  }

  private void begin(Attempt attempt, MachineAdapter machine) {
    try {
      var unused =
          machine
              .carryOut(attempt.waiting.effect)
              .whenComplete((result, failure) -> endings.add(new Ending(attempt, failure)));
    } catch (Exception failure) {
      endings.add(new Ending(attempt, failure));
    }
  }
}
