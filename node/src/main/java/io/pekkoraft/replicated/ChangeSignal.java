package io.pekkoraft.replicated;

import static java.util.Comparator.naturalOrder;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.PatientClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells the watches of one handle when the state may have changed. Thread-safe.
 *
 * <p>While any watch waits, one read waits at a member for the next log entry. It asks only for the
 * member's count of changes, so an entry that leaves the state alone wakes no watch. A member that
 * is cut off would let that read wait for ever. So after a quiet period, and after any failure, the
 * next read is linearizable.
 */
final class ChangeSignal {
  /** How long a read waits for the next entry. */
  private static final Duration QUIET = Duration.ofSeconds(10);

  static final Duration RETRY_AFTER = Duration.ofMillis(100);

  /** A watch that waits. It is called without a lock. */
  interface Listener {
    /** Returns how long the watch goes on while the group does not answer. */
    Duration patience();

    void changed();

    /** Reports that the group has not answered for this long. The watch stays registered. */
    void unanswered(Outcome why, long nanos);
  }

  /**
   * @param generation changes whenever the state may have changed
   * @param index an entry that includes all changes of that generation
   * @param epoch the epoch to which the index belongs
   */
  record Position(long generation, long index, long epoch) {
    static final Position NONE = new Position(0, 0, 0);
  }

  private final PatientClient client;
  private final ClientScheduler scheduler;
  private final Set<Listener> waiting = new LinkedHashSet<>();
  private boolean isReading;
  private byte[] count = {};
  private Position position = Position.NONE;

  ChangeSignal(PatientClient client, ClientScheduler scheduler) {
    this.client = client;
    this.scheduler = scheduler;
  }

  synchronized Position position() {
    return position;
  }

  /** Calls the listener once, when the generation differs from the given one. */
  void await(long seenGeneration, Listener listener) {
    boolean hasChanged;
    boolean begins;
    synchronized (this) {
      hasChanged = position.generation != seenGeneration;
      begins = !hasChanged && waiting.add(listener) && !isReading;
      isReading |= begins;
    }
    if (hasChanged) {
      listener.changed();
    } else if (begins) {
      read(seenGeneration != 0);
    }
  }

  synchronized void remove(Listener listener) {
    waiting.remove(listener);
  }

  private void read(boolean waits) {
    read(waits, scheduler.monotonicNanos());
  }

  /**
   * @param waits whether to wait for the next entry, instead of asking a majority
   * @param sinceNanos when the first of the reads began that have failed in a row
   */
  private void read(boolean waits, long sinceNanos) {
    long presentEpoch = client.underlying().epoch();
    ReadConsistency consistency;
    Duration timeout = QUIET;
    synchronized (this) {
      isReading = !waiting.isEmpty();
      if (!isReading) {
        return;
      }
      if (waits && position.epoch == presentEpoch) {
        consistency = ReadConsistency.notBefore(position.index + 1);
      } else {
        consistency = ReadConsistency.linearizable();
        Duration patience =
            waiting.stream().map(Listener::patience).min(naturalOrder()).orElseThrow();
        timeout = timeout(patience, sinceNanos);
      }
    }
    boolean isCheck = consistency instanceof ReadConsistency.Linearizable;
    var unused =
        client
            .read(RequestLayout.changeCount(), consistency, timeout)
            .thenAccept(outcome -> {
              switch (outcome) {
                case ReadOutcome.Answered answered -> answered(answered, presentEpoch, sinceNanos);
                case ReadOutcome.Refused refused when isCheck -> failed(refused.why(), sinceNanos);
                case ReadOutcome.Refused _ -> read(false);
              }
            });
  }

  /** Returns the timeout of a read that is tried since the given time. */
  Duration timeout(Duration patience, long sinceNanos) {
    long left = patience.toNanos() - (scheduler.monotonicNanos() - sinceNanos);
    return Duration.ofNanos(Math.clamp(left, RETRY_AFTER.toNanos(), QUIET.toNanos()));
  }

  private void answered(ReadOutcome.Answered answered, long inEpoch, long sinceNanos) {
    if (ReplyLayout.isRefused(answered.answer())) {
      failed(new Outcome.Rejected("the member cannot be watched: upgrade it"), sinceNanos);
      return;
    }
    List<Listener> woken = List.of();
    synchronized (this) {
      boolean hasChanged = !Arrays.equals(count, answered.answer());
      position =
          new Position(position.generation + (hasChanged ? 1 : 0), answered.index(), inEpoch);
      if (hasChanged) {
        count = answered.answer();
        woken = List.copyOf(waiting);
        waiting.clear();
      }
    }
    woken.forEach(Listener::changed);
    read(true);
  }

  private void failed(Outcome why, long sinceNanos) {
    tell(why, scheduler.monotonicNanos() - sinceNanos);
    var unused =
        scheduler
            .sleep(RETRY_AFTER)
            .thenAccept(hasSlept -> {
              if (!hasSlept) {
                tell(why, Long.MAX_VALUE); // the actor system has ended
              }
              read(false, sinceNanos);
            });
  }

  /** Reports a failure to all watches that wait. {@link Long#MAX_VALUE} ends each of them. */
  private void tell(Outcome why, long nanos) {
    List<Listener> told;
    synchronized (this) {
      told = List.copyOf(waiting);
    }
    told.forEach(listener -> listener.unanswered(why, nanos));
  }
}
