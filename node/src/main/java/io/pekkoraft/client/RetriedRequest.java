package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * A request that is asked again within its time, until its result is known. The answer says
 * "certainly not done" only if that is true of all attempts.
 */
public final class RetriedRequest {
  /** An answer that is not there by then may be lost; each further attempt has twice the time. */
  private static final long FIRST_ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** The pause doubles with each refusal, this often: a refusal may cost an entry of the log. */
  private static final int MOST_DOUBLINGS = 3;

  private final ActorSystem<?> system;
  private final TimeAndChance time;
  private final RequestQueue gate;
  private final Function<Duration, CompletionStage<Outcome>> attempt;
  private final Duration timeout;
  private final boolean actsOnce;
  private final long deadlineNanos;
  private final CompletableFuture<Outcome> answer = new CompletableFuture<>();

  /** Why the outcome of an earlier attempt is not known; null if each had none for sure. */
  private volatile @Nullable String doubt;

  private volatile Outcome ifOver;
  private boolean endsByItself;
  private int refusals;
  private long attemptNanos = FIRST_ATTEMPT_NANOS;
  private long attemptEndNanos;

  private RetriedRequest(
      ActorSystem<?> system,
      RequestQueue gate,
      Duration timeout,
      boolean actsOnce,
      Function<Duration, CompletionStage<Outcome>> attempt) {
    this.actsOnce = actsOnce;
    this.system = system;
    this.time = TimeAndChance.of(system);
    this.gate = gate;
    this.timeout = timeout;
    this.attempt = gate.tracer().carried(attempt);
    this.ifOver = new Outcome.TimedOut(timeout);
    this.deadlineNanos = time.monotonicNanos() + RequestQueue.bounded(timeout).toNanos();
  }

  /**
   * For what takes effect once however often it is asked.
   *
   * @param attempt asks once, and is answered within the time that it is given
   * @return completed with the outcome of all attempts, at the latest when {@code timeout} is over
   */
  public static CompletableFuture<Outcome> until(
      ActorSystem<?> system,
      RequestQueue gate,
      Duration timeout,
      Function<Duration, CompletionStage<Outcome>> attempt) {
    return until(system, gate, timeout, true, attempt);
  }

  /** For a command that may act twice: it is not asked again once it may have taken effect. */
  public static CompletableFuture<Outcome> untilItMayAct(
      ActorSystem<?> system,
      RequestQueue gate,
      Duration timeout,
      Function<Duration, CompletionStage<Outcome>> attempt) {
    return until(system, gate, timeout, false, attempt);
  }

  private static CompletableFuture<Outcome> until(
      ActorSystem<?> system,
      RequestQueue gate,
      Duration timeout,
      boolean actsOnce,
      Function<Duration, CompletionStage<Outcome>> attempt) {
    RetriedRequest asked = new RetriedRequest(system, gate, timeout, actsOnce, attempt);
    asked.ask();
    return asked.answer;
  }

  private void ask() {
    if (answer.isDone()) {
      return;
    }
    // Set before the clock is read: if the deadline has already given the former outcome, no time
    // is left, and the attempt does nothing.
    ifOver =
        new Outcome.Indeterminate(
            "no answer within " + RequestQueue.bounded(timeout).toMillis() + " ms");
    long leftNanos = deadlineNanos - time.monotonicNanos();
    boolean isLast = !actsOnce || leftNanos < 2 * attemptNanos;
    Duration left = Duration.ofNanos(isLast ? leftNanos : attemptNanos);
    attemptEndNanos = time.monotonicNanos() + attemptNanos;
    var unused = attempt.apply(left).thenAccept(this::answered);
  }

  private void answered(Outcome outcome) {
    if (time.monotonicNanos() - attemptEndNanos >= 0) {
      attemptNanos *= 2;
    }
    ifOver = outcome instanceof Outcome.TimedOut ? new Outcome.TimedOut(timeout) : outcome;
    if (outcome instanceof Outcome.Indeterminate unknown) {
      doubt = doubt == null ? unknown.reason() : doubt;
    }
    boolean mayHelp =
        (outcome instanceof Outcome.Indeterminate && actsOnce)
            || (outcome instanceof Outcome.MemberFailed && gate.isDistant())
            || outcome instanceof Outcome.NoLeader
            || outcome instanceof Outcome.NotLeader
            || outcome instanceof Outcome.TimedOut
            || outcome instanceof Outcome.Overloaded;
    Duration pause =
        outcome instanceof Outcome.Overloaded full
            ? full.retryAfter().multipliedBy(1L << Math.min(refusals++, MOST_DOUBLINGS))
            : gate.retryAfter();
    if (!mayHelp
        || gate.isClosed()
        || deadlineNanos - time.monotonicNanos() <= pause.toNanos()
        || !askAfter(pause)) {
      end();
    }
  }

  /** False if the actor system has ended. */
  private boolean askAfter(Duration pause) {
    if (!endsByItself) { // the actor system may end during a pause
      endsByItself = true;
      Duration left = Duration.ofNanos(deadlineNanos - time.monotonicNanos());
      var unused = Deadlines.complete(system, answer, left, this::verdict);
    }
    try {
      system.scheduler().scheduleOnce(pause, this::ask, system.executionContext());
      return true;
    } catch (IllegalStateException schedulerIsShutDown) {
      return false;
    }
  }

  private void end() {
    answer.complete(verdict());
  }

  private Outcome verdict() {
    Outcome last = ifOver;
    String unknown = doubt;
    if (unknown == null
        || last instanceof Outcome.Committed
        || last instanceof Outcome.Indeterminate) {
      return last;
    }
    String why = last instanceof Outcome.Rejected rejected ? rejected.reason() : last.toString();
    return new Outcome.Indeterminate(unknown + "; asked again: " + why);
  }
}
