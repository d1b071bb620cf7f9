package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.api.RaftSession;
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
 * The client's lease on a session, which protects the session's locks and keys. Each committed
 * command renews the lease for the session's time to live, measured on the local clock from when
 * the command was sent. The group does not reassign the locks and keys while the lease is valid.
 * Their holders are notified when it expires.
 */
final class SessionLease {
  /** The number of keep-alives per time to live, while the session has holders or waiters. */
  private static final int KEEP_ALIVES = 4;

  /**
   * The lease lasts for this fraction of the time for which the group is certain to keep the
   * session. The rest is a margin for notifying holders.
   */
  private static final double RELIED_ON = 0.975;

  private static final byte[] NOTHING = Layout.command(Command.Update.NOTHING);

  private final ActorSystem<?> system;
  private final TimeAndChance time;
  private final Duration timeToLive;
  private final RaftSession session;
  private final ObjLongConsumer<SessionLease> onKeepAlive;

  /** The duration of the lease after each committed command, on the local clock. */
  private final long proofNanos;

  private final long pauseNanos;

  /** The loss callback of each holder and waiter. These callbacks run no application code. */
  private final Map<Object, Runnable> dependents = new LinkedHashMap<>();

  private long provenUntilNanos;
  private long lastKeepAliveNanos;
  private boolean isWatched;
  private volatile boolean isOver;

  /**
   * @param onKeepAlive receives the index of each committed keep-alive
   */
  SessionLease(
      ActorSystem<?> system,
      RaftSession session,
      Duration timeToLive,
      ObjLongConsumer<SessionLease> onKeepAlive) {
    this.onKeepAlive = onKeepAlive;
    this.system = system;
    this.time = TimeAndChance.of(system);
    this.session = session;
    this.timeToLive = timeToLive;
    this.provenUntilNanos = time.monotonicNanos();
    long certainNanos = ClockDrift.atLeastNanos(timeToLive.toNanos(), driftBound(system));
    this.proofNanos = (long) (certainNanos * RELIED_ON);
    this.pauseNanos = Math.min(timeToLive.toNanos() / KEEP_ALIVES, proofNanos / (KEEP_ALIVES - 1));
  }

  /**
   * Returns the fraction by which the leader's clock and the local clock may each run fast or slow.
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

  /** Returns the session id, or 0 until a command has been answered. */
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
        .thenApply(outcome -> {
          if (outcome instanceof Outcome.Committed) {
            prove(sentNanos.get());
          } else if (outcome.cause() == Cause.SESSION_ENDED) {
            end();
          }
          return outcome;
        });
  }

  /**
   * Retries a release until it is committed or the session ends. Otherwise the lock or key would
   * stay taken for as long as this process lives.
   *
   * @param release an idempotent command
   */
  void giveBack(Command release) {
    var unused =
        propose(Layout.command(release), timeToLive)
            .thenAccept(outcome -> {
              if (!(outcome instanceof Outcome.Committed) && !isOver) {
                schedule(timeToLive.dividedBy(KEEP_ALIVES), () -> giveBack(release));
              }
            });
  }

  /**
   * Renews the lease. If the lease has already expired while it had holders or waiters, this method
   * ends the session instead, because a holder may have seen {@code isHeld() == false} and stopped.
   */
  private void prove(long sentNanos) {
    synchronized (this) {
      if (dependents.isEmpty() || isProven()) {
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

  /** Returns whether the lease is valid, which guarantees that the group still has the session. */
  synchronized boolean isProven() {
    return !isOver && provenUntilNanos - time.monotonicNanos() > 0;
  }

  /**
   * Registers a holder or waiter.
   *
   * @param lost called at most once, on any thread, when the session ends
   * @return false if the lease is not valid, in which case {@code lost} is never called
   */
  synchronized boolean add(Object dependent, Runnable lost) {
    if (!isProven()) {
      return false;
    }
    dependents.put(dependent, lost);
    if (!isWatched) {
      isWatched = true;
      lastKeepAliveNanos = provenUntilNanos - proofNanos; // the last renewal may be old
      watchWithin(lastKeepAliveNanos + pauseNanos - time.monotonicNanos());
    }
    return true;
  }

  /**
   * Like {@link #add}, but first renews the lease if it has expired. The lease counts from the
   * sending of a command, so it may have expired by the time a slow reply arrives.
   */
  CompletionStage<Boolean> keep(Object dependent, Runnable lost, Duration timeout) {
    if (add(dependent, lost) || isOver) {
      return CompletableFuture.completedFuture(!isOver);
    }
    return propose(NOTHING, timeout).thenApply(outcome -> add(dependent, lost));
  }

  synchronized void remove(Object dependent) {
    dependents.remove(dependent);
  }

  /**
   * Sends keep-alives and detects the expiry of the lease. Runs periodically while there are
   * holders or waiters.
   */
  private void watch() {
    long leftNanos;
    boolean isDue;
    synchronized (this) {
      if (isOver || dependents.isEmpty()) {
        isWatched = false;
        return;
      }
      long now = time.monotonicNanos();
      leftNanos = provenUntilNanos - now;
      isDue = now - lastKeepAliveNanos >= pauseNanos;
      lastKeepAliveNanos = isDue ? now : lastKeepAliveNanos;
    }
    if (leftNanos <= 0) {
      end();
      return;
    }
    if (isDue) {
      var unused =
          propose(NOTHING, Duration.ofNanos(pauseNanos)).thenAccept(this::keepAliveAnswered);
    }
    watchWithin(leftNanos);
  }

  private void keepAliveAnswered(Outcome outcome) {
    if (outcome instanceof Outcome.Committed committed) {
      onKeepAlive.accept(this, committed.index());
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
              Deadlines.alsoAtShutdown(what), // so that a termination notifies the holders
              system.dispatchers().lookup(DispatcherSelector.fromConfig(Deadlines.DISPATCHER)));
    } catch (IllegalStateException schedulerIsShutDown) {
      end();
    }
  }

  /**
   * Notifies all holders and waiters, and closes the session so that the group releases its grants.
   */
  void end() {
    List<Runnable> lost;
    synchronized (this) {
      isOver = true;
      lost = List.copyOf(dependents.values());
      dependents.clear();
    }
    lost.forEach(Runnable::run);
    session.close();
  }

  /** Like {@link #end}, but returns the result of {@link RaftSession#closeAsync}. */
  CompletionStage<Boolean> endAsync() {
    end();
    return session.closeAsync();
  }
}
