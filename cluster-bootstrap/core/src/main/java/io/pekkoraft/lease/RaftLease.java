package io.pekkoraft.lease;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.coordination.CoordinationLimits;
import io.pekkoraft.coordination.actor.GrantAnswer;
import io.pekkoraft.log.Printable;
import io.pekkoraft.session.Session;
import io.pekkoraft.session.Session.Acquired;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.ExecutionContextExecutor;

/**
 * A Pekko {@code Lease} with a time to live, granted by the leader of the coordination group. Pekko
 * creates it from a configuration section whose {@code lease-class} names this class, such as
 * {@code pekko-raft.lease}. {@code docs/leases.md} describes the guarantees.
 *
 * <pre>{@code
 * Lease lease = LeaseProvider.get(system).getLease("report", "pekko-raft.lease", "node-a");
 * lease.acquire(cause -> System.out.println("Lost: " + cause)).thenAccept(granted -> {
 *   if (granted && lease.checkLease()) {
 *     System.out.println("This process holds the lease.");
 *   }
 *   lease.release();
 * });
 * }</pre>
 *
 * <p>A lease is thread-safe, and no method blocks. The operations of one lease run one after
 * another, in the order of the calls, and each ends within the operation timeout, counted from its
 * own call. Callbacks run on {@code pekko-raft.callback-dispatcher} and may block.
 */
@StableApi
public final class RaftLease extends Lease {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLease.class);

  private final LeaseSettings settings;
  private final LeaseFailures failures;
  private final HeldLeases heldLeases;
  private final ExtendedActorSystem system;
  private final ExecutionContextExecutor executor;
  private final Executor callbacks;
  private final TimeAndChance clock;
  private final String name;
  private final Duration timeToLive;
  private final long timeoutNanos;

  /** The session, which is set before the first acquisition starts. */
  private volatile @Nullable Session started;

  private final CompletableFuture<Session> starting;

  /** The token of the current grant, or 0 if the lease is not held. */
  private volatile long token;

  // Guarded by this.
  private @Nullable Acquisition held;
  private CompletionStage<?> lastOperation;
  private long acquireCalls;
  private long resignedCalls;

  /**
   * Creates a lease. Pekko's lease provider calls this constructor, possibly more than once for the
   * same lease.
   *
   * @throws RuntimeException if the configuration of the lease or the coordination group is missing
   *     or wrong; the message names the setting
   */
  public RaftLease(LeaseSettings settings, ExtendedActorSystem system) {
    this(settings, system, LeaseSession.of(system));
  }

  RaftLease(LeaseSettings settings, ExtendedActorSystem system, CompletionStage<Session> starting) {
    LeaseTimes.check(settings.leaseConfig(), system.settings().config().getConfig("pekko-raft"));
    CoordinationLimits.checkOwner(settings.ownerName());
    this.settings = settings;
    this.failures = new LeaseFailures(settings);
    this.system = system;
    heldLeases = HeldLeases.of(system);
    executor = system.dispatchers().lookup(Deadlines.DISPATCHER);
    callbacks = Completions.of(Adapter.toTyped(system)).executor();
    clock = TimeAndChance.of(Adapter.toTyped(system));
    name = LeaseNames.inGroup(settings.leaseName());
    timeToLive = settings.timeoutSettings().getHeartbeatTimeout();
    timeoutNanos = settings.timeoutSettings().getOperationTimeout().toNanos();
    this.starting = starting.toCompletableFuture();
    lastOperation = starting.thenAccept(session -> started = session);
  }

  /**
   * Returns the session, or throws if it failed to start. The lease's operations run only after the
   * attempt to start the session has ended.
   */
  private Session session() {
    return Objects.requireNonNull(starting.getNow(null), "the session has not started");
  }

  @Override
  public LeaseSettings getSettings() {
    return settings;
  }

  /**
   * Returns true if this lease is certainly held at this instant: it was granted and has not
   * expired. The call only reads memory and the clock, so it is cheap enough to precede every
   * action.
   */
  @Override
  public boolean checkLease() {
    long acquired = token;
    Session present = started;
    return acquired != 0 && present != null && present.holds(name, acquired);
  }

  /**
   * Acquires the lease like {@link #acquire(Consumer)}. If the lease is already held, the {@code
   * leaseLost} callback of the earlier call stays registered.
   */
  @Override
  public CompletionStage<Boolean> acquire() {
    return ask(null);
  }

  /**
   * Tries to acquire the lease.
   *
   * @param leaseLost called at most once, with the cause, if the lease ends other than by {@link
   *     #release}. If the lease is already held, this callback replaces the previous one. {@code
   *     leaseLost} is called only after the returned stage has completed with true and the stage's
   *     own callbacks have finished. The wait for those callbacks is limited to a tenth of the time
   *     to live
   * @return a stage with true if this owner now holds the lease (or already held it), and with
   *     false if this owner certainly does not hold it. The stage fails with a {@link
   *     LeaseTimeoutException} if the result is unknown; a lease that is granted later is then
   *     released automatically
   */
  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> leaseLost) {
    return ask(leaseLost);
  }

  private CompletionStage<Boolean> ask(@Nullable Consumer<Optional<Throwable>> leaseLost) {
    Acquisition acquisition;
    synchronized (this) {
      acquireCalls++;
      acquisition = new Acquisition(leaseLost, acquireCalls, clock.monotonicNanos() + timeoutNanos);
    }
    inOrder(acquisition.result, () -> start(acquisition));
    return acquisition.answer.stage();
  }

  /**
   * Releases the lease. {@link #checkLease} returns false from the moment of this call.
   *
   * @return a stage with true if the lease is certainly not held any more, even if it was not held
   *     before. The stage fails with a {@link LeaseTimeoutException} if the result is unknown; the
   *     release is then retried until it succeeds or the lease is acquired again
   */
  @Override
  public CompletionStage<Boolean> release() {
    long deadline = clock.monotonicNanos() + timeoutNanos;
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    long calls;
    synchronized (this) {
      calls = acquireCalls;
      resign();
    }
    inOrder(result, () -> release(deadline, calls, result));
    return forCaller(result);
  }

  /**
   * Returns a stage that completes on the callback dispatcher, so that the caller's code cannot
   * delay the renewal of leases.
   */
  private CompletionStage<Boolean> forCaller(CompletableFuture<Boolean> result) {
    return result.minimalCompletionStage().whenCompleteAsync((value, failure) -> {}, callbacks);
  }

  private synchronized void inOrder(
      CompletableFuture<?> result, Supplier<CompletionStage<?>> operation) {
    lastOperation =
        lastOperation
            .handleAsync((ended, failure) -> operation.get(), executor)
            .thenCompose(stage -> stage)
            .whenComplete((done, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failures.unknown("failed", failure));
              }
            });
  }

  // --- acquire

  private CompletionStage<?> start(Acquisition acquisition) {
    if (holdAgain(acquisition)) {
      acquisition.succeed();
      return CompletableFuture.completedStage(null);
    }
    checkLapse();
    return request(acquisition);
  }

  /**
   * If the lease is already held, passes the current grant to the new acquisition and returns true.
   */
  private synchronized boolean holdAgain(Acquisition acquisition) {
    Acquisition present = held;
    if (present == null || !checkLease()) {
      return false;
    }
    acquisition.token = present.token;
    if (acquisition.leaseLost == null) {
      acquisition.leaseLost = present.leaseLost;
    }
    present.over = true;
    held = acquisition;
    return true;
  }

  private CompletionStage<?> request(Acquisition acquisition) {
    long remaining = remaining(acquisition);
    if (remaining <= 0) {
      acquisition.fail(failures.timedOut("timed out while waiting for an earlier operation"));
      return CompletableFuture.completedStage(null);
    }
    return request(acquisition, remaining);
  }

  private long remaining(Acquisition acquisition) {
    return acquisition.deadline - clock.monotonicNanos();
  }

  private CompletionStage<?> request(Acquisition acquisition, long remaining) {
    return session()
        .acquire(
            name,
            settings.ownerName(),
            timeToLive,
            Duration.ofNanos(remaining),
            cause -> lose(acquisition, cause))
        .handleAsync((acquired, failure) -> answered(acquisition, acquired, failure), executor)
        .thenCompose(stage -> stage);
  }

  private CompletionStage<?> answered(
      Acquisition acquisition, @Nullable Acquired acquired, @Nullable Throwable failure) {
    if (acquired instanceof Acquired.Granted granted) {
      hold(acquisition, granted.token());
    } else if (acquired instanceof Acquired.HeldBy heldBy) {
      return refused(acquisition, heldBy.owner());
    } else {
      String why = acquired instanceof Acquired.Unknown unknown ? unknown.reason() : "";
      acquisition.fail(failures.unknown("it is unknown whether it is held: " + why, failure));
      giveBack(acquisition.number);
    }
    return CompletableFuture.completedStage(null);
  }

  private void hold(Acquisition acquisition, long granted) {
    synchronized (this) {
      acquisition.token = granted;
      if (acquisition.number <= resignedCalls) {
        acquisition.over = true;
      } else if (acquisition.cause == null) {
        held = acquisition;
        token = granted;
        heldLeases.add(this);
      }
    }
    acquisition.succeed();
  }

  /**
   * Handles a refusal. If the lease's current holder has the same owner name as this object, that
   * holder is an earlier run of this process. Its lease will expire, so the request is retried.
   */
  private CompletionStage<?> refused(Acquisition acquisition, String owner) {
    long pause = Math.min(TimeUnit.MILLISECONDS.toNanos(200), timeoutNanos / 10);
    boolean mayBeOver = remaining(acquisition) > 2 * pause;
    if (owner.equals(settings.ownerName()) && mayBeOver) {
      return after(Duration.ofNanos(pause)).thenCompose(over -> requestAgain(acquisition, owner));
    }
    return heldBy(acquisition, owner);
  }

  /**
   * Retries the request, or reports the previous refusal if the deadline passed while the retry was
   * waiting.
   */
  private CompletionStage<?> requestAgain(Acquisition acquisition, String owner) {
    long remaining = remaining(acquisition);
    return remaining > 0 ? request(acquisition, remaining) : heldBy(acquisition, owner);
  }

  private CompletionStage<?> heldBy(Acquisition acquisition, String owner) {
    LOG.debug("lease {} is held by {}", name, owner);
    acquisition.result.complete(false);
    return CompletableFuture.completedStage(null);
  }

  // --- the end of a lease

  /** Reports the lease as lost if it has expired. Called periodically while the lease is held. */
  void checkLapse() {
    Acquisition present;
    synchronized (this) {
      present = held;
      if (present == null || checkLease()) {
        return;
      }
    }
    String reason = session().reason();
    lose(present, "its time to live has expired" + (reason.isEmpty() ? "" : ", " + reason));
    // The leader does not know of this loss, and might otherwise keep renewing the lease.
    giveBack(present.number);
  }

  private void lose(Acquisition acquisition, String cause) {
    Acquisition lost = acquisition;
    synchronized (this) {
      Acquisition present = held;
      if (present != null && present.token == acquisition.token) {
        lost = present;
        clearGrant();
      }
      if (lost.cause == null) {
        lost.cause = cause;
      }
    }
    lost.answer.afterwards(lost::notifyOfLoss);
  }

  /** Abandons the current grant and all pending acquisitions, so that none reports a loss. */
  private synchronized void resign() {
    resignedCalls = acquireCalls;
    Acquisition present = held;
    if (present != null) {
      present.over = true;
      clearGrant();
    }
  }

  private synchronized void clearGrant() {
    held = null;
    token = 0;
    heldLeases.remove(this);
  }

  private CompletionStage<?> release(long deadline, long calls, CompletableFuture<Boolean> result) {
    long remaining = Math.max(1, deadline - clock.monotonicNanos());
    return session()
        .release(name, settings.ownerName(), Duration.ofNanos(remaining))
        .handleAsync((certain, failure) -> released(certain, failure, calls, result), executor);
  }

  private boolean released(
      @Nullable Boolean certain,
      @Nullable Throwable failure,
      long calls,
      CompletableFuture<Boolean> result) {
    if (Boolean.TRUE.equals(certain)) {
      return result.complete(true);
    }
    String reason = session().reason();
    String why = reason.isEmpty() ? "no decision in time" : reason;
    result.completeExceptionally(
        failures.unknown("it is unknown whether it is given back: " + why, failure));
    giveBack(calls);
    return false;
  }

  /**
   * Releases a grant that the session may still hold, and would otherwise renew forever. Retries
   * until the release is confirmed or the lease is acquired again.
   *
   * @param calls the number of acquire calls so far; a further call cancels the retries
   */
  private void giveBack(long calls) {
    // The timeout is short, because a new acquisition queues behind this release.
    Duration timeout = Duration.ofNanos(Math.min(timeoutNanos / 4, 1_000_000_000));
    inOrder(new CompletableFuture<>(), () -> giveBack(calls, timeout));
  }

  private CompletionStage<?> giveBack(long calls, Duration timeout) {
    if (isWanted(calls) || system.whenTerminated().isCompleted()) {
      return CompletableFuture.completedStage(null);
    }
    return session()
        .release(name, settings.ownerName(), timeout)
        .whenComplete((certain, failure) -> {
          if (!Boolean.TRUE.equals(certain)) {
            giveBackLater(calls, timeout);
          }
        });
  }

  private void giveBackLater(long calls, Duration pause) {
    try {
      system.scheduler().scheduleOnce(pause, () -> giveBack(calls), executor);
    } catch (IllegalStateException schedulerIsShutDown) {
      LOG.debug("lease {} is not given back: the actor system is ending", name);
    }
  }

  private synchronized boolean isWanted(long calls) {
    return acquireCalls != calls;
  }

  /** Completes after the pause, or immediately if the actor system is terminating. */
  private CompletableFuture<Done> after(Duration pause) {
    return Deadlines.complete(
        Adapter.toTyped(system), new CompletableFuture<>(), pause, Done::done);
  }

  /** One call of {@code acquire}, and the resulting grant. */
  private final class Acquisition {
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();
    private final GrantAnswer<Boolean> answer =
        new GrantAnswer<>(Adapter.toTyped(system), result, timeToLive);
    private final long number;
    private final long deadline;

    // Guarded by the lease.
    private @Nullable Consumer<Optional<Throwable>> leaseLost;
    private long token;
    private @Nullable String cause;
    private boolean over;

    private Acquisition(
        @Nullable Consumer<Optional<Throwable>> leaseLost, long number, long deadline) {
      this.leaseLost = leaseLost;
      this.number = number;
      this.deadline = deadline;
    }

    private void fail(LeaseException failure) {
      result.completeExceptionally(failure);
    }

    private void succeed() {
      result.complete(true);
    }

    /**
     * Notifies the listener of a loss, at most once and only if the caller was granted the lease.
     */
    private void notifyOfLoss(boolean wasGranted) {
      String lost = wasGranted ? takeLossCause() : null;
      if (lost == null) {
        return;
      }
      LOG.warn("lease {} of {} is lost: {}", Printable.of(name), settings.ownerName(), lost);
      Consumer<Optional<Throwable>> listener = leaseLost;
      if (listener == null) {
        return;
      }
      UserCode.run(
          () -> listener.accept(Optional.of(failures.lost(lost))),
          e -> {
            LOG.error("the callback for the loss of lease {} threw", Printable.of(name), e);
            ApplicationErrors.report("the callback for the loss of a lease threw", e);
          });
    }

    private @Nullable String takeLossCause() {
      synchronized (RaftLease.this) {
        if (over || cause == null) {
          return null;
        }
        over = true;
        return cause;
      }
    }
  }
}
