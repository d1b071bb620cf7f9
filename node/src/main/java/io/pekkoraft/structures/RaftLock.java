package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * A lock that one process has at a time; or a semaphore, which several have. Requests are served in
 * the order in which they came. It is not reentrant: each {@link #acquire} asks for a permit of its
 * own.
 */
@DoNotInherit
public final class RaftLock {
  private final RaftStructures structures;
  private final String name;
  private final int permits;

  RaftLock(RaftStructures structures, String name, int permits) {
    this.structures = structures;
    this.name = StructuresLimits.checkName("a lock's name", name);
    this.permits = permits;
  }

  String name() {
    return name;
  }

  /**
   * Asks for the lock, and waits until it is free.
   *
   * <p>To give up earlier, cancel or complete {@code toCompletableFuture()} of the returned stage,
   * as {@code orTimeout} does. The request then leaves the queue, and a grant that crosses it is
   * given back. Stages that are derived from it do not pass a cancellation on.
   *
   * @param timeout how long to wait; what is granted later is given back by itself
   * @return with the lock, or {@code Unanswered}: this process does not have it
   */
  public CompletionStage<TypedOutcome<RaftHolding>> acquire(Duration timeout) {
    return new Acquisition(timeout, timeout).begin();
  }

  /**
   * Asks for the lock, and does not wait while others have it.
   *
   * @param timeout how long to wait for the group's answer
   * @return with the lock, or {@code Unanswered}: this process does not have it. {@code Rejected}
   *     if others do
   */
  public CompletionStage<TypedOutcome<RaftHolding>> tryAcquire(Duration timeout) {
    return new Acquisition(timeout, Duration.ZERO).begin();
  }

  /** Who has it, at most 1000: the addresses of their actor systems, with a number each. */
  public CompletionStage<TypedOutcome<List<String>>> owners(Duration timeout) {
    return structures
        .ask(new Query(Query.Kind.LOCK, name, "", 0), timeout)
        .thenApply(
            result ->
                RaftStructures.map(
                    result, answer -> answer.items().stream().map(Item::key).toList()));
  }

  private final class Acquisition {
    /** No other request has it, so a release cannot hit another grant or place in the queue. */
    private final String owner = structures.newOwner();

    private final Command.Release release = new Command.Release(name, owner, true);
    private final Duration timeout;
    private final Duration queued;
    private final HoldingRequest request = new HoldingRequest(structures);

    /**
     * @param queued how long to wait while others have it
     */
    Acquisition(Duration timeout, Duration queued) {
      this.timeout = timeout;
      this.queued = queued;
    }

    CompletionStage<TypedOutcome<RaftHolding>> begin() {
      CompletionStage<TypedOutcome<RaftHolding>> stage =
          request.begin(timeout, () -> new Outcome.TimedOut(timeout));
      var unused =
          structures
              .propose(
                  new Command.Acquire(
                      name,
                      owner,
                      permits,
                      0,
                      RaftStructures.nanos(queued),
                      structures.timeOfDayMicros()),
                  timeout)
              .thenAccept(this::asked);
      return stage;
    }

    private void asked(RaftStructures.Said said) {
      TypedOutcome<Answer> answered = structures.result(said.outcome());
      if (!(answered instanceof TypedOutcome.Answered<Answer> done)) {
        // Also if nobody knows: what is granted is given back.
        request.refuse(((TypedOutcome.Unanswered<Answer>) answered).why());
        giveBackIfRefused(said.lease());
        if (said.outcome() instanceof Outcome.Indeterminate) { // it may be granted only now
          structures.schedule(structures.timeToLive(), () -> giveBackIfRefused(said.lease()));
        }
      } else if (done.answer().status() == Status.HELD) {
        held(said.lease(), done);
      } else if (done.answer().status() == Status.FREE) {
        request.reject("others have it");
      } else {
        await(said.lease(), done);
      }
    }

    private void await(SessionLease lease, TypedOutcome.Answered<Answer> queued) {
      long session = queued.answer().numbers().get(1);
      Following turn = new Following(() -> look(lease, session, queued.index()));
      var unused =
          lease
              .keep(
                  this,
                  () -> request.reject("the session ended while it waited"),
                  structures.timeToLive())
              .thenAccept(
                  isKept -> {
                    if (!isKept) {
                      request.reject("the session has ended");
                    }
                    follow(turn, lease);
                  });
    }

    private void follow(Following turn, SessionLease lease) {
      request.whenOver(
          () -> {
            turn.end();
            lease.remove(this);
          });
      giveBackIfRefused(lease);
      structures.follow(turn, Changes.lock(name));
    }

    private CompletionStage<Boolean> look(SessionLease lease, long session, long notBefore) {
      return structures
          .look(new Query(Query.Kind.LOCK, name, owner, session), notBefore)
          .thenApply(
              looked -> {
                if (!(looked instanceof TypedOutcome.Answered<Answer> done)) {
                  return true;
                }
                if (request.isOver()) {
                  return false; // a second holding of one grant would be given back
                }
                if (done.answer().status() == Status.HELD) {
                  held(lease, done);
                } else if (done.answer().status() == Status.FREE) {
                  request.reject("it was no longer in the queue");
                }
                return false;
              });
    }

    private void held(SessionLease lease, TypedOutcome.Answered<Answer> held) {
      request.grant(
          held.index(),
          new RaftHolding(structures, lease, release, held.answer().numbers().get(0)),
          new Outcome.Rejected("the session ended before it was known that the lock is held"));
    }

    /** Leaves the queue; the group may also grant the lock after the caller has stopped waiting. */
    private void giveBackIfRefused(SessionLease lease) {
      request.whenRefused(() -> lease.giveBack(release));
    }
  }
}
