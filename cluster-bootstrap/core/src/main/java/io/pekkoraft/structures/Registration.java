package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import io.pekkoraft.structures.Command.Update;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs one call of {@link RaftMap#register}. It waits until no other session holds the key, because
 * taking the key over would leave two holders for a while. It then puts the key and watches it, so
 * that the holder learns of a change or removal. Readers see the key as soon as it is put, so a
 * restored or recovered group first waits for its {@link EarlierHolders}.
 */
final class Registration {
  private static final byte[] NO_BYTES = {};

  private final RaftStructures structures;
  private final String key;
  private final byte[] value;
  private final HoldingRequest request;
  private final Duration timeout;
  private final long deadlineNanos;

  /**
   * The log index at which a put last failed because the key had another revision than expected.
   * {@link #session} and {@link #sessionEpoch} identify this process's session at that time.
   */
  private volatile long takenIndex;

  private volatile boolean isHeld;
  private volatile long session;
  private volatile long sessionEpoch;
  private volatile Outcome atDeadline;

  Registration(RaftStructures structures, String key, byte[] value, Duration timeout) {
    this.structures = structures;
    this.key = key;
    this.value = value;
    this.request = new HoldingRequest(structures);
    this.timeout = timeout;
    this.deadlineNanos = structures.deadlineNanos(timeout);
    this.atDeadline = new Outcome.TimedOut(timeout);
  }

  CompletionStage<TypedOutcome<RaftHolding>> begin() {
    structures.registrations().put(key, this);
    CompletionStage<TypedOutcome<RaftHolding>> stage = request.begin(timeout, () -> atDeadline);
    request.whenOver(() -> forgetUnless(isHeld));
    var unused =
        put(0)
            .thenAccept(isTaken -> {
              if (isTaken) {
                ReadLoop turn = new ReadLoop(this::putIfFree);
                request.whenOver(turn::end);
                structures.follow(turn, key);
              }
            });
    return stage;
  }

  /**
   * Puts the key if it has the given revision. This method's stage waits for the answer even after
   * the caller's deadline. A key that was put too late must be removed again, and the removal needs
   * the revision from the answer.
   *
   * @return a stage that yields true if the key had a different revision
   */
  private CompletionStage<Boolean> put(long revision) {
    if (!structures.isSuccessor() || request.isDecided()) {
      return putNow(revision);
    }
    atDeadline = new Outcome.TimedOut(timeout);
    return structures
        .objectionToGrant(structures.epoch())
        .thenCompose(objection -> objection.isEmpty() ? putNow(revision) : putLater(revision));
  }

  private CompletionStage<Boolean> putLater(long revision) {
    CompletableFuture<Boolean> isTaken = new CompletableFuture<>();
    structures.schedule(
        HoldingRequest.ASK_AGAIN_AFTER,
        () -> {
          var unused = put(revision).thenAccept(isTaken::complete);
        });
    return isTaken;
  }

  private CompletionStage<Boolean> putNow(long revision) {
    Duration left = structures.until(deadlineNanos);
    if (left.isZero() || request.isDecided()) {
      return CompletableFuture.completedFuture(false);
    }
    atDeadline =
        new Outcome.Indeterminate(
            "the group did not answer in time. If it has registered the key, the key is removed"
                + " again");
    Change put = new Change(Change.Kind.PUT, key, value, 0, 0, true);
    return request
        .propose(ifAt(revision, put), left.plus(structures.timeToLive()))
        .thenCompose(this::withdrawIfEarly);
  }

  /**
   * Removes the key again if earlier holders may remain. That happens if the put began before this
   * process had found the leader of a restored or recovered group.
   */
  private CompletionStage<Boolean> withdrawIfEarly(RaftStructures.Proposal proposal) {
    if (!structures.isSuccessor()
        || !(structures.result(proposal.outcome()) instanceof TypedOutcome.Answered<Answer> done)
        || done.answer().status() == Status.NOT_MET) {
      return CompletableFuture.completedFuture(answered(proposal));
    }
    return structures
        .objectionToGrant(proposal.lease().epoch())
        .thenApply(objection -> {
          if (objection.filter(EarlierHolders.MAY_REMAIN::equals).isEmpty()) {
            return answered(proposal);
          }
          proposal.lease().giveBack(removal(done.index()));
          awaitTurn(proposal.lease(), done.index());
          return true;
        });
  }

  private boolean answered(RaftStructures.Proposal proposal) {
    TypedOutcome<Answer> result = structures.result(proposal.outcome());
    if (!(result instanceof TypedOutcome.Answered<Answer> done)) {
      request.refuse(((TypedOutcome.Unanswered<Answer>) result).why());
      if (proposal.outcome() instanceof Outcome.Indeterminate) {
        proposal
            .lease()
            .end(); // the key's revision is unknown, so only ending the session can remove the key
      }
      return false;
    }
    if (done.answer().status() == Status.NOT_MET) {
      awaitTurn(proposal.lease(), done.index());
      return true;
    }
    hold(proposal.lease(), done.index());
    return false;
  }

  private void awaitTurn(SessionLease lease, long index) {
    takenIndex = index;
    session = lease.sessionId();
    sessionEpoch = lease.epoch();
    atDeadline = new Outcome.TimedOut(timeout);
  }

  /** The returned stage yields true if the key must be read again immediately. */
  private CompletionStage<Boolean> putIfFree() {
    return look(takenIndex)
        .thenCompose(looked -> {
          if (!(looked instanceof TypedOutcome.Answered<Answer> done)) {
            return CompletableFuture.completedFuture(true);
          }
          long holder = done.answer().numbers().get(0);
          if (holder == 0 || isOwnSession(holder)) {
            return put(revision(done));
          }
          atDeadline =
              new Outcome.Rejected(
                  "another process has registered this key, and has not released it in time");
          return CompletableFuture.completedFuture(false);
        });
  }

  /** Also compares the epoch, because a later epoch may reuse a session id. */
  private boolean isOwnSession(long holder) {
    return holder == session && structures.epoch() == sessionEpoch;
  }

  private void hold(SessionLease lease, long revision) {
    RaftHolding holding = new RaftHolding(structures, lease, removal(revision), revision);
    ReadLoop guard = new ReadLoop(() -> loseIfChanged(holding));
    isHeld = true;
    holding.whenOver(guard::end);
    holding.whenOver(() -> forgetUnless(!lease.isOver()));
    holding.afterRelease(
        (released, deadline) -> removeIfUpdated(lease, holding, released, deadline));
    request.grant(
        revision,
        holding,
        new Outcome.Indeterminate(
            "the key was registered, but the session of this process may have ended since"));
    structures.follow(guard, key);
  }

  private void forgetUnless(boolean mayOwnKey) {
    if (!mayOwnKey) {
      structures.registrations().remove(key, this);
    }
  }

  /**
   * Completes a release that has found another revision. If only the value was changed, the key
   * still belongs to this session, and would keep other processes from registering it.
   */
  private CompletionStage<TypedOutcome<Answer>> removeIfUpdated(
      SessionLease lease, RaftHolding holding, TypedOutcome<Answer> released, long deadline) {
    if (!(released instanceof TypedOutcome.Answered<Answer> done)) {
      return CompletableFuture.completedFuture(released);
    }
    if (done.answer().status() != Status.NOT_MET || revision(done) == 0) {
      forgetUnless(false);
      return CompletableFuture.completedFuture(released);
    }
    return structures
        .ask(new Query(Query.Kind.ENTRY, key, "", 0), structures.until(deadline))
        .thenCompose(read -> removeIfOwn(lease, read, deadline))
        .thenCompose(removed -> {
          if (!removed.isAnswered() && !lease.isOver()) {
            structures.schedule(HoldingRequest.ASK_AGAIN_AFTER, holding::abandon);
          }
          return removeIfUpdated(lease, holding, removed, deadline);
        });
  }

  /** A newer registration in this process has the same session, and must keep its key. */
  private CompletionStage<TypedOutcome<Answer>> removeIfOwn(
      SessionLease lease, TypedOutcome<Answer> read, long deadline) {
    if (read instanceof TypedOutcome.Answered<Answer> entry
        && entry.answer().numbers().contains(lease.sessionId())
        && equals(structures.registrations().get(key))) {
      return lease
          .propose(Layout.command(removal(revision(entry))), structures.until(deadline))
          .thenApply(structures::result);
    }
    return CompletableFuture.completedFuture(read);
  }

  /** The returned stage yields true if the key must be read again immediately. */
  private CompletionStage<Boolean> loseIfChanged(RaftHolding holding) {
    return look(holding.token())
        .thenApply(looked -> {
          if (!(looked instanceof TypedOutcome.Answered<Answer> done)) {
            return true;
          }
          if (revision(done) != holding.token()) {
            holding.lose();
          }
          return false;
        });
  }

  private CompletionStage<TypedOutcome<Answer>> look(long notBefore) {
    return structures.look(new Query(Query.Kind.ENTRY, key, "", 0), notBefore);
  }

  private static long revision(TypedOutcome.Answered<Answer> entry) {
    return entry.answer().items().get(0).revision();
  }

  private Update removal(long revision) {
    return ifAt(revision, new Change(Change.Kind.REMOVE, key, NO_BYTES, 0, 0, false));
  }

  private Update ifAt(long revision, Change change) {
    return new Update(
        List.of(new Condition(key, Condition.Test.REVISION, revision, NO_BYTES)), List.of(change));
  }
}
