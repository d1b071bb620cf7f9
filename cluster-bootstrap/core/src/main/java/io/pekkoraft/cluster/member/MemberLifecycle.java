package io.pekkoraft.cluster.member;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.formation.Formation;
import io.pekkoraft.cluster.member.MemberState.Degraded;
import io.pekkoraft.cluster.member.MemberState.Failed;
import io.pekkoraft.cluster.member.MemberState.Forming;
import io.pekkoraft.cluster.member.MemberState.Rejoining;
import io.pekkoraft.cluster.member.MemberState.Running;
import io.pekkoraft.cluster.member.MemberState.Stopped;
import io.pekkoraft.cluster.member.MemberState.Suspended;
import io.pekkoraft.host.HostedMember;
import io.pekkoraft.host.Listeners;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Holds a member's {@link MemberState} and makes all transitions. Several threads request
 * transitions, so each transition names the states that it may start from, and does nothing in any
 * other. The state can be read without a lock. A <em>run</em> is one start of the member's actors.
 */
final class MemberLifecycle {
  /** Uses the logger of {@link LocalMember}, because operators know that name. */
  private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

  private static final Duration STOPS_WITHIN = Duration.ofSeconds(10);
  private static final CompletionStage<Done> NOTHING =
      CompletableFuture.completedStage(Done.done());

  static final String TAKES_NO_PART = "the node takes no part: ";

  private final ProcessContext here;
  private final String group;
  private final Formation formation;
  private final Listeners listeners;
  private final Consumer<OperatorException> onFailure;
  private final AtomicBoolean toldOfFailure = new AtomicBoolean();
  private final CompletableFuture<Done> released = new CompletableFuture<>();

  private volatile MemberState state;

  /**
   * The result of the latest stop by {@link #endRun}. It completes when the run has ended, and
   * fails if the stop takes too long.
   */
  private CompletionStage<Done> runStopped = NOTHING;

  /**
   * Completes when the member's files are no longer used by the latest run, or by the preparation
   * of a rejoin.
   */
  private CompletionStage<?> filesInUse = NOTHING;

  private @Nullable CompletionStage<Done> answerToStop;

  MemberLifecycle(
      ProcessContext here,
      String group,
      Formation formation,
      Listeners listeners,
      Consumer<OperatorException> onFailure) {
    this.here = here;
    this.group = group;
    this.formation = formation;
    this.listeners = listeners;
    this.onFailure = onFailure;
    this.state = new Forming("the member of the group '" + group + "' is starting");
  }

  MemberState state() {
    return state;
  }

  /**
   * Whether the member is stopped or about to be stopped. If so, the termination of its actors is
   * expected.
   */
  boolean isStopping() {
    return state instanceof Stopped || here.isEnding().getAsBoolean();
  }

  /** Whether the member is stopped, and has given up all of its actors and files. */
  boolean isReleased() {
    return released.isDone();
  }

  // --- starting

  /** Updates the reason why a forming member is waiting. */
  synchronized void stillForming(String reason) {
    if (state instanceof Forming) {
      state = new Forming(reason);
    }
  }

  /**
   * Starts a run, unless the member has stopped or failed meanwhile. The lock is held during the
   * start, so that {@link #stop} cannot miss the new run.
   *
   * @return null if no run was started
   */
  synchronized @Nullable HostedMember startRun(Supplier<HostedMember> start) {
    if (!(state instanceof Forming) || isStopping()) {
      return null;
    }
    HostedMember run = start.get();
    state = new Running(run);
    filesInUse = run.ended();
    return run;
  }

  /**
   * Performs a write to the member's files. Does nothing if the member has stopped, because its
   * files may then be deleted.
   */
  synchronized void unlessStopped(Runnable write) {
    if (!(state instanceof Stopped)) {
      write.run();
    }
  }

  // --- failures

  /** Adds a warning to the status of a running member, which keeps running. */
  synchronized void degrade(String warning) {
    if (state instanceof Running running && !isStopping()) {
      state = new Degraded(running.run(), warning);
      log(Level.WARN, group + ": " + warning);
    }
  }

  /**
   * Goes to the state {@code next}, which has no run, and stops the current run if there is one.
   *
   * @param then called on {@code executor} when the run has ended, if the state is still {@code
   *     next}
   * @return false if the member is stopped, or its state does not match {@code from}
   */
  boolean endRun(Predicate<MemberState> from, MemberState next, Executor executor, Runnable then) {
    CompletionStage<Done> stopped;
    synchronized (this) {
      if (state instanceof Stopped || !from.test(state)) {
        return false;
      }
      HostedMember run = state.run();
      state = next;
      if (run != null) {
        runStopped = run.stop(STOPS_WITHIN);
      }
      stopped = runStopped;
    }
    var unused =
        stopped.whenCompleteAsync(
            (done, failure) -> {
              if (failure != null) {
                fail(is(next), next.reason() + "; start this process again, as " + failure);
              } else if (is(next).test(state)) {
                then.run();
              }
            },
            executor);
    return true;
  }

  /**
   * Stops the run, and then marks the member as failed. Does nothing during a rejoin, because the
   * failure then concerns the old run.
   */
  void endRunAndFail(String reason) {
    Suspended suspended = new Suspended(reason);
    endRun(
        present -> !(present instanceof Rejoining),
        suspended,
        Runnable::run,
        () -> fail(is(suspended), reason));
  }

  /** Marks the member as failed, unless it is stopped. */
  void fail(String reason) {
    fail(any -> true, reason);
  }

  /** Marks the member as failed, if its state matches {@code from}. */
  synchronized void fail(Predicate<MemberState> from, String reason) {
    if (state instanceof Stopped stopped) {
      if (stopped.run() == null) {
        listeners.failed(stopped.reason()); // subscribers may be waiting for the group
      }
    } else if (from.test(state)) {
      state = new Failed(reason, state.run());
      listeners.failed(reason);
      report(OperatorException.refused(reason));
    }
  }

  /** Logs a line about this member, subject to the rate limit that all groups share. */
  void log(Level level, String line) {
    GroupLogs.of(here.system()).log(LOG, level, group, line);
  }

  /**
   * Reports the first failure to the application, on a thread where its callback may block or
   * throw.
   */
  void report(OperatorException why) {
    if (isStopping() || !toldOfFailure.compareAndSet(false, true)) {
      return;
    }
    log(Level.ERROR, group + ": " + why.getMessage());
    Completions.of(here.system()).executor().execute(() -> onFailure.accept(why));
  }

  // --- rejoining

  /**
   * Reserves the member's files for the preparation of a rejoin. {@link #stop} waits until the
   * preparation has ended.
   *
   * @param done completed by the caller when the work has ended
   * @return false if the member is in another state by now. The preparation must then not begin
   */
  synchronized boolean beginPreparation(Rejoining from, CompletionStage<?> done) {
    if (!is(from).test(state) || isStopping()) {
      return false;
    }
    filesInUse = done;
    return true;
  }

  /** Ends the preparation of a rejoin, and restarts the formation for the new member. */
  synchronized void formAgain(Rejoining from, Formation.Settings settings) {
    if (is(from).test(state)) {
      state = new Forming(from.reason());
      formation.restart(settings);
    }
  }

  // --- stopping

  /** Implements {@link io.pekkoraft.api.RaftGroup#stop}. */
  synchronized CompletionStage<Done> stop(Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    if (answerToStop != null) {
      return answerToStop;
    }
    HostedMember run = state.run();
    state = new Stopped(whyStopped(), run);
    CompletionStage<Done> ofRun = CompletableFuture.completedFuture(Done.done());
    if (run != null) {
      ofRun = run.stop(timeout);
    } else {
      formation.takeNoPart(state.reason());
    }
    // A terminating actor system stops the formation actor anyway, and the group will not be
    // started again. So there is nothing to release.
    answerToStop = here.isEnding().getAsBoolean() ? ofRun : release(timeout);
    return answerToStop;
  }

  private String whyStopped() {
    if (state instanceof Failed) {
      return state.reason();
    }
    return state instanceof Forming
        ? "this member was stopped before its group was formed"
        : "this member was stopped";
  }

  private CompletionStage<Done> release(Duration timeout) {
    ActorSystem<?> system = here.system();
    var unused =
        filesInUse.thenCompose(free -> formation.stop(system)).thenAccept(released::complete);
    return Completions.of(system).handOver(Deadlines.fail(system, released.copy(), timeout));
  }

  /** Matches a state by identity, so that an equal state that is entered later does not match. */
  @SuppressWarnings("ReferenceEquality")
  static Predicate<MemberState> is(MemberState expected) {
    return present -> present == expected;
  }
}
