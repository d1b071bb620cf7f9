package io.pekkoraft.server.http.structures;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.WaitingRequests;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.http.structures.StructureCalls.CallResult;
import io.pekkoraft.structures.Answer;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Changes;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.EarlierHolders;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Query;
import io.pekkoraft.structures.Structures;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/** The routes of locks and semaphores. */
final class LockRoute {
  private static final Outcome STILL_QUEUED =
      new Outcome.Indeterminate(
          "the owner may still be in the queue, or be granted the lock: ask again, or release it");

  private static final Outcome ENDED =
      new Outcome.Rejected(
          "the lock was granted for this Idempotency-Key, but has been released or has expired"
              + " since; ask for it with a new key");

  private final TokenFloor floor = new TokenFloor();
  private final EarlierHolders earlierHolders = new EarlierHolders();
  private final Structures structures;
  private final StructureCalls calls;
  private final Duration timeout;
  private final WaitingRequests waiting;

  LockRoute(
      Structures structures, StructureCalls calls, Duration timeout, WaitingRequests waiting) {
    this.structures = structures;
    this.calls = calls;
    this.timeout = timeout;
    this.waiting = waiting;
  }

  CompletionStage<HttpResponse> lock(StructureRequest asked, String name) {
    if (asked.is("GET")) {
      return calls.read(
          asked,
          new Query(Query.Kind.LOCK, name, "", 0),
          ReadConsistency.linearizable(),
          (answer, index) -> Answers.json(Json.render(owners(answer))));
    }
    if (asked.is("DELETE")) {
      return asked.has("token") ? releaseGrant(asked, name) : release(asked, name, 0);
    }
    Duration timeToLive = asked.duration("ttl");
    if (timeToLive.isZero()) {
      throw new IllegalArgumentException("a lock needs a time to live, such as ?ttl=30s");
    }
    // Waiting for the lock may take at most three quarters of the timeout, which leaves time to
    // respond.
    Duration most = timeout.multipliedBy(3).dividedBy(4);
    Duration wait = Collections.min(List.of(asked.duration("wait"), most));
    Duration inQueue = Collections.max(List.of(asked.duration("queue"), wait));
    Command.Acquire acquire =
        new Command.Acquire(
            name,
            asked.owner(),
            asked.permits(),
            timeToLive.toNanos(),
            inQueue.toNanos(),
            asked.once().isGiven() ? 0 : TokenFloor.nowMicros());
    var unused = Layout.command(acquire); // checks the names
    return waiting.await(() -> new Acquisition(asked, acquire, wait).begin());
  }

  /**
   * @param token the token of the grant to release, or 0 for any grant of the owner
   */
  private CompletionStage<HttpResponse> release(StructureRequest asked, String name, long token) {
    return calls.update(
        asked,
        new Command.Release(name, asked.owner(), false, token),
        (answer, index) ->
            token == 0 || answer.status() == Status.DONE ? released() : notHeld(token));
  }

  private CompletionStage<HttpResponse> releaseGrant(StructureRequest asked, String name) {
    long token = asked.number("token");
    if (token < 1 || token >= Limits.COUNTER_LIMIT) {
      throw new IllegalArgumentException("?token= takes the token that the lock was granted with");
    }
    if (structures.releasesByToken()) {
      return release(asked, name, token);
    }
    if (asked.once().isGiven()) {
      throw new IllegalArgumentException(
          "a release with ?token= takes no Idempotency-Key until all members are upgraded; omit"
              + " the header, since the release is safe to repeat");
    }
    // A member that runs an older version cannot release by token, so this node checks the token
    // and then releases the lock. The two steps are not atomic, but the check still keeps a release
    // that reaches this node late from ending a newer grant.
    Query state = new Query(Query.Kind.LOCK, name, asked.owner(), 0);
    return waiting.await(() ->
        calls
            .ask(asked, state, ReadConsistency.linearizable())
            .thenCompose(result -> {
              if (!(result instanceof CallResult.Answered answered)) {
                return StructureCalls.now(((CallResult.Refused) result).why());
              }
              return answered.answer().numbers().get(0) == token
                  ? release(asked, name, 0)
                  : StructureCalls.now(notHeld(token));
            }));
  }

  private static HttpResponse released() {
    return HttpResponse.create().withStatus(StatusCodes.NO_CONTENT);
  }

  private static HttpResponse notHeld(long token) {
    return Problem.notMet(
        "this owner does not hold the lock with the token "
            + token
            + ": it was released or has expired");
  }

  /**
   * One request to acquire a lock or a permit. If it has to wait, the state machine queues it, and
   * the response reports whether it was granted or has expired. The parameter {@code wait=} limits
   * how long the response is delayed, and {@code queue=} limits how long the request stays queued.
   * If {@code queue=} is the longer one, the response may be sent while the request is still
   * queued. A queued request is left to expire and never withdrawn, because a delayed withdrawal
   * could revoke a later grant to the same owner.
   */
  private final class Acquisition {
    private final StructureRequest asked;
    private final Command.Acquire acquire;

    /** The epoch in which earlier holders are ruled out; 0 if the member does not run yet. */
    private final long epoch;

    private final Duration wait;
    private final long deadlineNanos = System.nanoTime() + timeout.toNanos();
    private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();

    Acquisition(StructureRequest asked, Command.Acquire acquire, Duration wait) {
      this.wait = wait;
      this.asked = asked;
      this.acquire = acquire;
      this.epoch = asked.group().epoch();
    }

    CompletionStage<HttpResponse> begin() {
      Duration timeToLive = Duration.ofNanos(acquire.timeToLiveNanos());
      return earlierHolders
          .objection(asked.group(), epoch, timeToLive, left().dividedBy(2))
          .thenCompose(objection -> objection.map(this::refuse).orElseGet(this::raiseFloor));
    }

    /** Lets the request's wait pass, so that a client that asks in a loop does not spin. */
    private CompletionStage<HttpResponse> refuse(Outcome objection) {
      return objection.equals(EarlierHolders.MAY_REMAIN)
          ? response.completeOnTimeout(
              Problem.held(EarlierHolders.MAY_REMAIN.reason()),
              Math.min(wait.toNanos(), left().toNanos()),
              TimeUnit.NANOSECONDS)
          : StructureCalls.now(Problem.of(objection));
    }

    private CompletionStage<HttpResponse> raiseFloor() {
      if (!asked.once().isGiven()) {
        return propose();
      }
      return floor
          .raise(asked.group(), left())
          .thenCompose(refusal -> refusal.map(StructureCalls::now).orElseGet(this::propose));
    }

    private Duration left() {
      return Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
    }

    private CompletionStage<HttpResponse> propose() {
      return calls.ask(asked, acquire, left()).thenCompose(this::onResult);
    }

    /**
     * Builds the final response. If the request has an idempotency key, the grant may be the stored
     * answer to an earlier attempt. The client measures the time to live from its current attempt,
     * so the grant is renewed first. If the grant has already ended, the request is rejected, so
     * that the client does not wrongly believe that it holds the lock.
     */
    private CompletionStage<HttpResponse> decided(Answer answer) {
      if (asked.group().epoch() != epoch) {
        return StructureCalls.now(Problem.of(STILL_QUEUED));
      }
      if (answer.status() != Status.HELD || !asked.once().isGiven()) {
        return StructureCalls.now(verdict(answer));
      }
      Command renew = new Command.Renew(acquire.name(), acquire.owner(), acquire.timeToLiveNanos());
      return asked
          .group()
          .propose(Layout.command(renew), left())
          .thenApply(outcome -> {
            if (!(StructureCalls.resultOf(outcome) instanceof CallResult.Answered renewed)) {
              return Problem.of(STILL_QUEUED);
            }
            boolean isSame = renewed.answer().numbers().get(0).equals(answer.numbers().get(0));
            return isSame ? verdict(answer) : Problem.of(ENDED);
          });
    }

    private CompletionStage<HttpResponse> onResult(CallResult result) {
      if (!(result instanceof CallResult.Answered answered)) {
        return StructureCalls.now(((CallResult.Refused) result).why());
      }
      if (answered.answer().status() != Status.QUEUED || acquire.waitNanos() == 0) {
        return decided(answered.answer());
      }
      checkQueue(answered.index());
      if (acquire.waitNanos() > wait.toNanos()) {
        return response.completeOnTimeout(
            verdict(answered.answer()),
            Math.min(wait.toNanos(), left().toNanos()),
            TimeUnit.NANOSECONDS);
      }
      return response.completeOnTimeout(
          Problem.of(STILL_QUEUED), deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /** Checks the queue now, and again whenever the lock changes. */
    private void checkQueue(long notBefore) {
      if (response.isDone()) {
        return;
      }
      CompletableFuture<?> change = structures.changes().next(Changes.lock(acquire.name())).end();
      var unused = response.whenComplete((any, failure) -> change.cancel(false));
      Query state = new Query(Query.Kind.LOCK, acquire.name(), acquire.owner(), 0);
      calls
          .ask(asked, state, ReadConsistency.notBefore(notBefore))
          .thenAccept(result -> {
            if (!(result instanceof CallResult.Answered answered)) {
              response.complete(Problem.of(STILL_QUEUED));
            } else if (answered.answer().status() != Status.QUEUED) {
              decided(answered.answer()).thenAccept(response::complete);
            } else {
              var unusedToo = change.thenRun(() -> checkQueue(answered.index()));
            }
          });
    }
  }

  private static HttpResponse verdict(Answer answer) {
    return answer.status() == Status.HELD
        ? StructureCalls.json("token", answer.numbers().get(0))
        : Problem.held("the lock is held by: " + answer.items().stream().map(Item::key).toList());
  }

  private static Map<String, Object> owners(Answer answer) {
    return Map.of(
        "owners",
        answer.items().stream()
            .map(item -> Map.of("owner", item.key(), "token", item.revision()))
            .toList(),
        "waiting",
        answer.numbers().get(2));
  }
}
