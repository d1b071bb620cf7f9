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
 * Holds a member's {@link MemberState} and makes all transitions. They come from several threads,
 * so each names the states that it may start from, and does nothing in any other. The state can be
 * read without a lock.
 */
final class MemberLifecycle {
  /** Operators know the member's messages by this name. */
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

  /** The stop of the last run that {@link #endRun} has ended, with its timeout. */
  private CompletionStage<Done> runStopped = NOTHING;

  /** Completed when the newest run, or the preparation of a rejoin, has left the files alone. */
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

  /** Whether the member is stopped or about to be. An actor that ends then has not failed. */
  boolean isStopping() {
    return state instanceof Stopped || here.isEnding().getAsBoolean();
  }

  /** Whether the member is stopped, and has given up all of its actors and files. */
  boolean isReleased() {
    return released.isDone();
  }

  // --- starting

  /** Says what a forming member is waiting for. */
  synchronized void stillForming(String reason) {
    if (state instanceof Forming) {
      state = new Forming(reason);
    }
  }

  /**
   * Starts a run, unless the member has stopped or failed meanwhile. The lock is held while it
   * starts, so that {@link #stop} cannot miss it.
   *
   * @return null if none was started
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

  /** Writes to the member's files, unless it is stopped: they may have been deleted then. */
  synchronized void unlessStopped(Runnable write) {
    if (!(state instanceof Stopped)) {
      write.run();
    }
  }

  // --- trouble

  /** A running member goes on, and its status shows this warning. */
  synchronized void degrade(String warning) {
    if (state instanceof Running running && !isStopping()) {
      state = new Degraded(running.run(), warning);
      log(Level.WARN, group + ": " + warning);
    }
  }

  /**
   * Goes to a state without a run, and stops the run if there is one.
   *
   * @param then run by {@code executor} when the run has ended, if the state is still {@code next}
   * @return false if the present state is none of {@code from}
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

  /** Ends the run, and then fails. A rejoining member ignores this: it is about its earlier run. */
  void endRunAndFail(String reason) {
    Suspended suspended = new Suspended(reason);
    endRun(
        present -> !(present instanceof Rejoining),
        suspended,
        Runnable::run,
        () -> fail(is(suspended), reason));
  }

  /** The member cannot take part, whatever it was doing. */
  void fail(String reason) {
    fail(any -> true, reason);
  }

  /** The member cannot take part, if its state is one of {@code from}. */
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

  /** Logs a line about this member, within the limit that all groups share. */
  void log(Level level, String line) {
    GroupLogs.of(here.system()).log(LOG, level, group, line);
  }

  /** Tells the application of the first failure, on a thread where it may block or throw. */
  void report(OperatorException why) {
    if (isStopping() || !toldOfFailure.compareAndSet(false, true)) {
      return;
    }
    log(Level.ERROR, group + ": " + why.getMessage());
    Completions.of(here.system()).executor().execute(() -> onFailure.accept(why));
  }

  // --- rejoining

  /**
   * Lets a rejoining member work on its files. A stop waits for that.
   *
   * @param done completed by the caller when the work has ended
   * @return false if the member is in another state by now, and must not begin
   */
  synchronized boolean beginPreparation(Rejoining from, CompletionStage<?> done) {
    if (!is(from).test(state) || isStopping()) {
      return false;
    }
    filesInUse = done;
    return true;
  }

  /** The rejoining member is a new one now, and looks for its group. */
  synchronized void formAgain(Rejoining from, Formation.Settings settings) {
    if (is(from).test(state)) {
      state = new Forming(from.reason());
      formation.restart(settings);
    }
  }

  // --- stopping

  /** As {@link io.pekkoraft.api.RaftGroup#stop}. */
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
    // An actor system that ends takes the formation with it, and starts no group again.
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

  /** Accepts this very state, and no equal one that the member has entered later. */
  @SuppressWarnings("ReferenceEquality")
  static Predicate<MemberState> is(MemberState expected) {
    return present -> present == expected;
  }
}
