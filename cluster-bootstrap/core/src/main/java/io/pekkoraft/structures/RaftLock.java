package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * A lock that at most one caller holds at a time, across all processes, or a semaphore that a fixed
 * number of callers can hold. Get one from {@link RaftStructures#lock} or {@link
 * RaftStructures#semaphore}.
 *
 * <pre>{@code
 * RaftLock lock = shared.lock("invoices");
 * CompletionStage<TypedOutcome<Integer>> sent =
 *     lock.withLock(holding -> invoices.sendAll(holding.token()));
 * }</pre>
 *
 * <p>Waiting callers are served in the order in which the group received their requests. The lock
 * is not reentrant, and does not belong to a thread: a second request of the same process waits
 * like any other. This class is thread-safe.
 *
 * <p>To stop waiting early, take the stage that the method returned, and call {@code cancel} or
 * {@code orTimeout} on its {@code toCompletableFuture()}. The request then leaves the queue, and if
 * the lock was granted in the meantime, it is released. Cancelling a stage that you derived from
 * the returned one does not stop the wait.
 */
@StableApi
@DoNotInherit
public final class RaftLock {
  private static final Outcome SESSION_ENDED =
      new Outcome.Rejected(
          "the session of this process ended while it waited for the lock. Unless the"
              + " RaftStructures was closed, a new request opens a new session",
          Outcome.Cause.SESSION_ENDED);

  private final RaftStructures structures;
  private final String name;
  private final int permits;
  private final Duration defaultTimeout;

  RaftLock(RaftStructures structures, String name, int permits, Duration defaultTimeout) {
    this.structures = structures;
    this.name = StructuresLimits.checkName("a lock's name", name);
    this.permits = permits;
    this.defaultTimeout = Objects.requireNonNull(defaultTimeout, "timeout");
  }

  String name() {
    return name;
  }

  /** Returns a view of this lock with a different default timeout. This object is not changed. */
  public RaftLock withTimeout(Duration timeout) {
    return new RaftLock(structures, name, permits, timeout);
  }

  /**
   * Waits for the lock, runs {@code work}, and releases the lock when the stage of the work is
   * complete. The timeout limits the wait for the lock, but not the work. If the group does not
   * confirm the release within the timeout or the session's time to live, whichever is shorter, the
   * release goes on in the background. The returned stage ends in one of four ways:
   *
   * <ul>
   *   <li>It is answered with the result of the work, if the lock was held from start to end. The
   *       answer is null if the work's result is null, as with a {@code CompletionStage<Void>}.
   *   <li>It is {@code Indeterminate}, and {@link TypedOutcome#mayBeDone} is true, if the lock was
   *       lost while the work ran, or the work released the lock early. Another holder may have
   *       worked at the same time.
   *   <li>It is unanswered for another reason, and {@code mayBeDone} is false, if the work was not
   *       started. The reason is {@code TimedOut} if others held the lock for the whole timeout.
   *   <li>It fails with the exception of the work, if the work throws or its stage fails. The lock
   *       is released in this case too.
   * </ul>
   *
   * <p>Nothing interrupts the work, so long-running work should stop by itself when {@link
   * RaftHolding#lost} completes. Cancelling the returned stage ends the wait for the lock. Once the
   * work has started, the lock is kept until the work ends.
   *
   * @param work is called at most once, on a thread that may block
   */
  public <T> CompletionStage<TypedOutcome<T>> withLock(
      Function<? super RaftHolding, ? extends CompletionStage<T>> work) {
    return new LockedWork<T>(structures, this, defaultTimeout, work).begin();
  }

  /**
   * Waits until the lock is granted or the timeout expires. The caller must {@linkplain
   * RaftHolding#release() release} the lock; {@link #withLock} does that for you.
   *
   * <p>An orderly shutdown frees the lock when the callbacks of this stage and of {@link
   * RaftHolding#lost} have returned. The shutdown does not wait for work on other threads. Stop
   * such work in a callback of {@code lost}, or use {@code withLock}.
   *
   * @return the holding. If the outcome is {@code Unanswered}, the caller does not hold the lock,
   *     and a grant that arrives later is released automatically
   */
  public CompletionStage<TypedOutcome<RaftHolding>> acquire() {
    return acquire(defaultTimeout);
  }

  /** Like {@link #acquire()}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<RaftHolding>> acquire(Duration timeout) {
    return new Acquisition(timeout, timeout).begin();
  }

  /**
   * Takes the lock if it is free, and does not wait while others hold it.
   *
   * @return the holding, which the caller must release, or an empty {@code Optional} if the lock is
   *     busy. The outcome is unanswered only if the request has failed, for example because the
   *     group has no leader. The caller does not hold the lock then
   */
  public CompletionStage<TypedOutcome<Optional<RaftHolding>>> tryAcquire() {
    return tryAcquireWithin(Duration.ZERO);
  }

  /**
   * Like {@link #tryAcquire()}, but waits in the queue while others hold the lock. The answer is
   * empty if the lock is still busy after {@code wait}. If the group does not answer, the call ends
   * after {@code wait} plus the timeout, and after 30 days at the latest.
   */
  public CompletionStage<TypedOutcome<Optional<RaftHolding>>> tryAcquireWithin(Duration wait) {
    long nanos = RaftStructures.nanos(wait) + RaftStructures.nanos(defaultTimeout);
    return new Acquisition(Duration.ofNanos(nanos), wait).beginOptional();
  }

  /**
   * Lists the current holders, at most 1,000. A holder's name consists of the address of its actor
   * system and a number. A holder that acquired the lock through the HTTP API is named by the
   * {@code owner} in its request.
   */
  public CompletionStage<TypedOutcome<List<String>>> owners() {
    return owners(defaultTimeout);
  }

  /** Like {@link #owners()}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<List<String>>> owners(Duration timeout) {
    return structures
        .ask(new Query(Query.Kind.LOCK, name, "", 0), timeout)
        .thenApply(result ->
            RaftStructures.map(result, answer -> answer.items().stream().map(Item::key).toList()));
  }

  private final class Acquisition {
    /** Unique to this request, so that a release cannot affect another grant or queued request. */
    private final String owner = structures.newOwner();

    private final Command.Release release = new Command.Release(name, owner, true);
    private final Duration timeout;
    private final Duration queued;
    private final HoldingRequest request = new HoldingRequest(structures);

    /** The index at which the group reported the lock as busy, or 0. */
    private volatile long busyIndex;

    /**
     * @param queued how long to wait while others hold the lock
     */
    Acquisition(Duration timeout, Duration queued) {
      this.timeout = timeout;
      this.queued = queued;
    }

    CompletionStage<TypedOutcome<RaftHolding>> begin() {
      CompletionStage<TypedOutcome<RaftHolding>> stage =
          request.begin(timeout, () -> new Outcome.TimedOut(timeout));
      ask();
      return stage;
    }

    CompletionStage<TypedOutcome<Optional<RaftHolding>>> beginOptional() {
      CompletionStage<TypedOutcome<Optional<RaftHolding>>> stage =
          request.begin(timeout, () -> new Outcome.TimedOut(timeout), this::emptyIfBusy);
      ask();
      return stage;
    }

    private TypedOutcome<Optional<RaftHolding>> emptyIfBusy(TypedOutcome<RaftHolding> outcome) {
      return outcome.isAnswered() || busyIndex == 0
          ? outcome.map(Optional::of)
          : new TypedOutcome.Answered<>(busyIndex, Optional.empty());
    }

    private void ask() {
      var unused =
          request
              .propose(
                  new Command.Acquire(
                      name,
                      owner,
                      permits,
                      0,
                      RaftStructures.nanos(queued),
                      structures.timeOfDayMicros()),
                  timeout)
              .thenAccept(this::onAcquireResult);
    }

    private void onAcquireResult(RaftStructures.Proposal proposal) {
      TypedOutcome<Answer> answered = structures.result(proposal.outcome());
      if (!(answered instanceof TypedOutcome.Answered<Answer> done)) {
        request.refuse(((TypedOutcome.Unanswered<Answer>) answered).why());
        // Release only if the lock may have been granted. Otherwise needless releases would pile up
        // during an outage.
        if (proposal.outcome() instanceof Outcome.Indeterminate) {
          giveBackIfRefused(proposal.lease());
          // Release again later, because the first release may reach the group before the Acquire
          // command.
          structures.schedule(structures.timeToLive(), () -> giveBackIfRefused(proposal.lease()));
        }
      } else if (done.answer().status() == Status.HELD) {
        held(proposal.lease(), done);
      } else if (done.answer().status() == Status.FREE) {
        busyIndex = done.index();
        request.reject("others have it");
      } else {
        await(proposal.lease(), done);
      }
    }

    private void await(SessionLease lease, TypedOutcome.Answered<Answer> queued) {
      long session = queued.answer().numbers().get(1);
      ReadLoop turn = new ReadLoop(() -> look(lease, session, queued.index()));
      var unused =
          lease
              .keep(this, () -> request.refuse(SESSION_ENDED), structures.timeToLive())
              .thenAccept(isKept -> {
                if (!isKept) {
                  request.refuse(SESSION_ENDED);
                }
                follow(turn, lease);
              });
    }

    private void follow(ReadLoop turn, SessionLease lease) {
      request.whenOver(() -> {
        turn.end();
        lease.remove(this);
      });
      giveBackIfRefused(lease);
      structures.follow(turn, Changes.lock(name));
    }

    private CompletionStage<Boolean> look(SessionLease lease, long session, long notBefore) {
      return structures
          .look(new Query(Query.Kind.LOCK, name, owner, session), notBefore)
          .thenApply(looked -> {
            if (!(looked instanceof TypedOutcome.Answered<Answer> done)) {
              return true;
            }
            if (request.isDecided()) {
              return false; // granting it a second time would release the caller's lock
            }
            if (done.answer().status() == Status.HELD) {
              held(lease, done);
            } else if (done.answer().status() == Status.FREE) {
              leftQueue(lease, done.index());
            }
            return false;
          });
    }

    /**
     * Ends the request after the group has removed it from the queue, either because the wait timed
     * out or because the session ended.
     */
    private void leftQueue(SessionLease lease, long index) {
      if (lease.isProven() && lease.epoch() == structures.epoch()) {
        busyIndex = index;
        request.refuse(new Outcome.TimedOut(timeout));
      } else {
        request.refuse(SESSION_ENDED);
      }
    }

    private void held(SessionLease lease, TypedOutcome.Answered<Answer> held) {
      request.grant(
          held.index(),
          new RaftHolding(structures, lease, release, held.answer().numbers().get(0)),
          SESSION_ENDED);
    }

    /**
     * Sends a release if the request ends without the lock. That removes the request from the
     * queue, or frees a lock that was granted too late.
     */
    private void giveBackIfRefused(SessionLease lease) {
      request.whenRefused(() -> lease.giveBack(release));
    }
  }
}
