package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * One grant of a lock, a permit or a key. It belongs to this process until it is released, or the
 * process is cut off for longer than its time to live. A key is also lost when anybody changes or
 * removes it. Safe to use from any thread.
 */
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

  RaftHolding(RaftStructures structures, SessionLease lease, Command release, long token) {
    this.structures = structures;
    this.lease = lease;
    this.release = release;
    this.token = token;
  }

  /** With false if it is lost already. */
  CompletionStage<Boolean> begin() {
    return lease
        .keep(this, this::lose, structures.timeToLive())
        .thenApply(
            isKept -> {
              whenOver(() -> lease.remove(this));
              return isKept;
            });
  }

  void lose() {
    if (over.complete(Done.done())) {
      lost.complete(Done.done());
    }
  }

  /** Releases it for a caller that has not received it, or cannot use it. */
  void abandon() {
    var unused = release(structures.timeToLive());
  }

  /** Runs a task of the library when it is released or lost. */
  void whenOver(Runnable task) {
    var unused = over.thenRun(task);
  }

  /** Runs a task of the library if it is released before it is lost. */
  void whenReleased(Runnable task) {
    var unused = givenBack.thenRun(task);
  }

  /**
   * The fencing token: greater than that of any earlier holder. Send it along with what you do, and
   * let the resource refuse whatever has a smaller one than it has seen: it may come from a process
   * that was frozen after it had looked at {@link #isHeld}.
   *
   * <p>The token of a registered key is its revision, which can be smaller after the group was
   * recovered, restored or formed again. To fence a resource, use the token of a lock or latch.
   */
  public long token() {
    return token;
  }

  /**
   * True if nobody else can have it at this instant. Reads a clock, and asks nobody. Once it is
   * false, it stays so.
   */
  public boolean isHeld() {
    return !over.isDone() && lease.isProven();
  }

  /**
   * Completed when it is over otherwise than by {@link #release}: before others can have it, if
   * this process is given a processor then. That somebody has changed or removed a key is learned
   * shortly afterwards. A callback that blocks or throws does not keep others from being told.
   */
  public CompletionStage<Done> lost() {
    return lost.isDone() ? lost.copy() : lost.thenApplyAsync(done -> done, structures.callbacks());
  }

  /**
   * Gives it back. From the call on {@link #isHeld} is false. If the result is not {@code
   * Answered}, this goes on by itself until the group has heard of it. It concerns this grant
   * alone: a repeated or late release never frees a later one.
   */
  public CompletionStage<TypedOutcome<Done>> release(Duration timeout) {
    if (over.complete(Done.done())) {
      givenBack.complete(Done.done());
    }
    CompletionStage<TypedOutcome<Done>> released =
        lease
            .propose(Layout.command(release), timeout)
            .thenApply(
                outcome -> {
                  if (outcome instanceof Outcome.Rejected) { // the session is over, and so is this
                    return new TypedOutcome.Answered<>(0, Done.done());
                  }
                  if (!(outcome instanceof Outcome.Committed)) {
                    lease.giveBack(release);
                  }
                  return RaftStructures.map(structures.result(outcome), answer -> Done.done());
                });
    return released.toCompletableFuture().copy(); // cancelling the original would skip the retry
  }
}
