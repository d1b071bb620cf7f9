package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.message.Refusal;
import io.pekkoraft.rules.ClockDrift;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * A session, and the locks and keys that it holds. Each committed command proves that the group
 * keeps the session for its time to live, counted on this process's clock from when the command was
 * sent. Until that lease ends, the group gives none of them to another session; when it ends, their
 * owners are told.
 */
final class SessionLease {
  /** Commands that prove it, in its time to live, while there is anything to lose. */
  private static final int PULSES = 4;

  /** The part of the certain time that is relied on; the rest is for telling the holders. */
  private static final double RELIED_ON = 0.975;

  private static final byte[] NOTHING = Layout.command(Command.Update.NOTHING);

  private final ActorSystem<?> system;
  private final TimeAndChance time;
  private final Duration timeToLive;
  private final RaftSession session;
  private final ObjLongConsumer<SessionLease> onPulse;

  /** For how long a committed command proves the session, by the clock of this process. */
  private final long proofNanos;

  private final long pauseNanos;

  /** What is told when all is lost, by what belongs to the session. Runs none of a user's code. */
  private final Map<Object, Runnable> belongings = new LinkedHashMap<>();

  private long provenUntilNanos;
  private long pulsedNanos;
  private boolean isWatched;
  private volatile boolean isOver;

  /**
   * @param onPulse is given the index of each pulse that was committed
   */
  SessionLease(
      ActorSystem<?> system,
      RaftSession session,
      Duration timeToLive,
      ObjLongConsumer<SessionLease> onPulse) {
    this.onPulse = onPulse;
    this.system = system;
    this.time = TimeAndChance.of(system);
    this.session = session;
    this.timeToLive = timeToLive;
    this.provenUntilNanos = time.monotonicNanos();
    long certainNanos = ClockDrift.atLeastNanos(timeToLive.toNanos(), driftBound(system));
    this.proofNanos = (long) (certainNanos * RELIED_ON);
    this.pauseNanos = Math.min(timeToLive.toNanos() / PULSES, proofNanos / (PULSES - 1));
  }

  /**
   * By how much the leader's clock and that of this process may each be off.
   *
   * @throws IllegalArgumentException if the setting is out of range
   */
  static double driftBound(ActorSystem<?> system) {
    double bound = system.settings().config().getDouble("pekko-raft.clock-drift-bound");
    if (!(bound >= 0 && bound < 0.5)) {
      throw new IllegalArgumentException(
          "pekko-raft.clock-drift-bound is " + bound + "; it must be at least 0 and below 0.5");
    }
    return bound;
  }

  /** 0 until a command has been answered. */
  long sessionId() {
    return session.id();
  }

  /** The epoch of {@link #sessionId}. */
  long epoch() {
    return session.epoch();
  }

  /** As {@link RaftSession#propose}; the lease ends if the session turns out to be over. */
  CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    AtomicLong sentNanos = new AtomicLong(time.monotonicNanos());
    return session
        .propose(command, timeout, () -> sentNanos.set(time.monotonicNanos()))
        .thenApply(
            outcome -> {
              if (outcome instanceof Outcome.Committed) {
                prove(sentNanos.get());
              } else if (Refusal.SESSION_ENDED.isCauseOf(outcome)) {
                end();
              }
              return outcome;
            });
  }

  /**
   * Gives something back, however often it takes to be heard: else nobody could have it as long as
   * this process lives.
   *
   * @param release does nothing the second time
   */
  void giveBack(Command release) {
    var unused =
        propose(Layout.command(release), timeToLive)
            .thenAccept(
                outcome -> {
                  if (!(outcome instanceof Outcome.Committed) && !isOver) {
                    schedule(timeToLive.dividedBy(PULSES), () -> giveBack(release));
                  }
                });
  }

  /**
   * A holder that has seen {@code isHeld() == false} has stopped: so a gap in the proof is a loss.
   */
  private void prove(long sentNanos) {
    synchronized (this) {
      if (belongings.isEmpty() || isProven()) {
        if (sentNanos + proofNanos - provenUntilNanos > 0) {
          provenUntilNanos = sentNanos + proofNanos;
        }
        return;
      }
    }
    end();
  }

  boolean isOver() {
    return isOver;
  }

  /** Whether the group certainly keeps it, at this instant. */
  synchronized boolean isProven() {
    return !isOver && provenUntilNanos - time.monotonicNanos() > 0;
  }

  /**
   * Adds what belongs to the session.
   *
   * @param lost called at most once, by any thread, when the session is over
   * @return false if it is over already: then {@code lost} is not called
   */
  synchronized boolean add(Object belonging, Runnable lost) {
    if (!isProven()) {
      return false;
    }
    belongings.put(belonging, lost);
    if (!isWatched) {
      isWatched = true;
      pulsedNanos = provenUntilNanos - proofNanos; // the proof may be old already
      watchWithin(pulsedNanos + pauseNanos - time.monotonicNanos());
    }
    return true;
  }

  /**
   * As {@link #add}; but if the answer that gave it came too late to prove the session, that is
   * proven again first.
   */
  CompletionStage<Boolean> keep(Object belonging, Runnable lost, Duration timeout) {
    if (add(belonging, lost) || isOver) {
      return CompletableFuture.completedFuture(!isOver);
    }
    return propose(NOTHING, timeout).thenApply(outcome -> add(belonging, lost));
  }

  synchronized void remove(Object belonging) {
    belongings.remove(belonging);
  }

  /** Runs as long as there is anything to lose: proves the session again, and finds its end. */
  private void watch() {
    long leftNanos;
    boolean isDue;
    synchronized (this) {
      if (isOver || belongings.isEmpty()) {
        isWatched = false;
        return;
      }
      long now = time.monotonicNanos();
      leftNanos = provenUntilNanos - now;
      isDue = now - pulsedNanos >= pauseNanos;
      pulsedNanos = isDue ? now : pulsedNanos;
    }
    if (leftNanos <= 0) {
      end();
      return;
    }
    if (isDue) {
      var unused = propose(NOTHING, Duration.ofNanos(pauseNanos)).thenAccept(this::pulsed);
    }
    watchWithin(leftNanos);
  }

  private void pulsed(Outcome outcome) {
    if (outcome instanceof Outcome.Committed committed) {
      onPulse.accept(this, committed.index());
    }
  }

  private void watchWithin(long leftNanos) {
    schedule(Duration.ofNanos(Math.max(0, Math.min(leftNanos, pauseNanos))), this::watch);
  }

  private void schedule(Duration after, Runnable what) {
    try {
      system
          .scheduler()
          .scheduleOnce(
              after,
              what,
              system.dispatchers().lookup(DispatcherSelector.fromConfig(Deadlines.DISPATCHER)));
    } catch (IllegalStateException schedulerIsShutDown) {
      end();
    }
  }

  /** Tells all that belongs to it; the group frees it as soon as it hears of that. */
  void end() {
    List<Runnable> lost;
    synchronized (this) {
      isOver = true;
      lost = List.copyOf(belongings.values());
      belongings.clear();
    }
    lost.forEach(Runnable::run);
    session.close();
  }

  /** The same, with the result of {@link RaftSession#closeAsync}. */
  CompletionStage<Boolean> endAsync() {
    end();
    return session.closeAsync();
  }
}
