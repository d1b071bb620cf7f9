package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.api.TypedOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * One grant of a lock, a semaphore's permit or a {@linkplain RaftMap#register registered key}. This
 * process holds the grant until it calls {@link #release()} or its session ends. The session ends,
 * for example, when the process cannot reach the group. A registered key is also lost when any
 * client changes or removes it. This class is thread-safe.
 *
 * <pre>{@code
 * holding.lost().thenRun(job::stopAndWait);
 * job.run(holding.token()).whenComplete((result, failure) -> holding.release());
 * }</pre>
 */
@StableApi
@DoNotInherit
public final class RaftHolding {
  private final RaftStructures structures;
  private final SessionLease lease;
  private final Command release;
  private final long token;

  /** Completed by a release or a loss, whichever comes first. */
  private final CompletableFuture<Done> over = new CompletableFuture<>();

  private final CompletableFuture<Done> lost = new CompletableFuture<>();
  private final CompletableFuture<Done> givenBack = new CompletableFuture<>();

  /**
   * Completed by any release. In contrast, {@link #givenBack} is completed only if the grant is
   * released before it is lost.
   */
  private final CompletableFuture<Done> releaseCalled = new CompletableFuture<>();

  /**
   * Completes when the work passed to {@link RaftLock#withLock} ends. It is already complete if
   * there is no such work.
   */
  private volatile CompletableFuture<?> work = CompletableFuture.completedFuture(Done.done());

  /** Completes when all application code that uses the grant or handles its loss has returned. */
  private CompletableFuture<?> use = work;

  /** Completes a release whose command has found the grant changed. */
  interface Sequel {
    CompletionStage<TypedOutcome<Answer>> after(TypedOutcome<Answer> released, long deadlineNanos);
  }

  private volatile Sequel sequel = (released, any) -> CompletableFuture.completedFuture(released);

  RaftHolding(RaftStructures structures, SessionLease lease, Command release, long token) {
    this.structures = structures;
    this.lease = lease;
    this.release = release;
    this.token = token;
  }

  /** Attaches this holding to its session. The stage yields false if the grant is already lost. */
  CompletionStage<Boolean> begin() {
    return lease
        .keep(this, this::lose, structures.timeToLive())
        .thenApply(isKept -> {
          whenOver(() -> lease.remove(this));
          return isKept;
        });
  }

  long epoch() {
    return lease.epoch();
  }

  void lose() {
    if (over.complete(Done.done())) {
      lost.complete(Done.done());
    }
  }

  /** Releases the grant on behalf of a caller that has not received it or cannot use it. */
  void abandon() {
    var unused = release(structures.timeToLive());
  }

  /**
   * Keeps a shutdown from releasing the grant until {@code end} completes. The caller must check
   * {@link #isHeld} afterwards, because the shutdown may already have revoked the grant.
   */
  synchronized void useUntil(CompletableFuture<?> end) {
    use = use.isDone() ? end : CompletableFuture.allOf(use, end);
  }

  /**
   * Like {@link #useUntil}, but a shutdown also gives the work time to finish before it declares
   * the grant lost.
   */
  void workUntil(CompletableFuture<?> end) {
    work = end;
    useUntil(end);
  }

  /**
   * Returns a future that completes when the grant is released, or is lost and no longer in use.
   */
  CompletableFuture<Object> vacated() {
    return CompletableFuture.anyOf(givenBack, lost.thenCompose(done -> endOfUse()));
  }

  private synchronized CompletableFuture<Void> endOfUse() {
    return CompletableFuture.allOf(use);
  }

  /**
   * Declares the grant lost, and releases it once the holder has stopped.
   *
   * @param patience completes when work that runs in {@code withLock} has had enough time to finish
   * @param grace completes when the holder has had enough time to release the grant itself
   * @return a future that completes when the holder has stopped
   */
  CompletableFuture<?> revoke(CompletableFuture<?> patience, CompletableFuture<?> grace) {
    return CompletableFuture.anyOf(work, patience)
        .thenCompose(any -> {
          lose();
          return vacated();
        })
        .thenCompose(vacated -> CompletableFuture.anyOf(releaseCalled, grace))
        .thenRun(this::abandon);
  }

  /** Runs an internal task when the grant is released or lost. */
  void whenOver(Runnable task) {
    var unused = over.thenRun(task);
  }

  /** Sets the step that follows the answer to each release. */
  void afterRelease(Sequel step) {
    sequel = step;
  }

  /** Runs an internal task if the grant is released before it is lost. */
  void whenReleased(Runnable task) {
    var unused = givenBack.thenRun(task);
  }

  /**
   * Returns the fencing token, a number that is greater than the token of every earlier holder.
   * Send it with each write to the resource that the lock protects, and let the resource refuse a
   * token that is smaller than one it has seen. That protects the resource from a process that
   * checked {@link #isHeld}, was then paused, and lost the lock during the pause.
   *
   * <p>The token of a registered key is its revision, which can be smaller after the group was
   * recovered, restored or formed again. To fence a resource, use the token of a lock or latch.
   */
  public long token() {
    return token;
  }

  /**
   * Returns whether this process certainly holds the grant at this instant. The method reads a
   * local clock and sends no request. Once it has returned false, it never returns true again.
   */
  public boolean isHeld() {
    return !over.isDone() && lease.isProven();
  }

  /**
   * Returns a stage that completes when the grant ends in any other way than by {@link #release()}.
   * Unless this process is paused, that happens before the group gives the grant to another holder.
   * The exception is a registered key that a client changes or removes: its holder learns of that
   * shortly afterwards. A callback that blocks or throws does not delay other holders.
   *
   * <p>An orderly shutdown completes this stage, and waits for half a second for your {@link
   * #release()}. After that wait it frees the grant as soon as this stage's callbacks have
   * returned. So if your work needs more than half a second to stop, a callback should wait until
   * it has stopped.
   */
  public CompletionStage<Done> lost() {
    CompletableFuture<Done> told = new CompletableFuture<>();
    CompletableFuture<Done> callbacksHaveReturned = new CompletableFuture<>();
    useUntil(callbacksHaveReturned);
    Runnable tell =
        () -> {
          told.complete(Done.done());
          callbacksHaveReturned.complete(Done.done());
        };
    var unused = lost.thenRunAsync(tell, lost.isDone() ? Runnable::run : structures.callbacks());
    return told;
  }

  /**
   * Releases the grant. {@link #isHeld} is false from this call on. If the outcome is {@code
   * Unanswered}, the release is repeated in the background until the group has received it, so you
   * need not retry. A repeated or late release never frees a later grant.
   */
  public CompletionStage<TypedOutcome<Done>> release() {
    return release(structures.defaultTimeout());
  }

  /** Like {@link #release()}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<Done>> release(Duration timeout) {
    if (over.complete(Done.done())) {
      givenBack.complete(Done.done());
    }
    long deadlineNanos = structures.deadlineNanos(timeout);
    CompletionStage<TypedOutcome<Done>> released =
        lease
            .propose(Layout.command(release), timeout)
            .thenCompose(outcome -> {
              if (outcome.cause() == Cause.SESSION_ENDED) { // its end freed the grant
                return CompletableFuture.completedFuture(
                    new TypedOutcome.Answered<>(0, Done.done()));
              }
              if (!(outcome instanceof Outcome.Committed)) {
                lease.giveBack(release);
              }
              return sequel
                  .after(structures.result(outcome), deadlineNanos)
                  .thenApply(last -> last.map(answer -> Done.done()));
            });
    releaseCalled.complete(Done.done());
    return released.toCompletableFuture().copy(); // cancelling the original would skip the retry
  }
}
