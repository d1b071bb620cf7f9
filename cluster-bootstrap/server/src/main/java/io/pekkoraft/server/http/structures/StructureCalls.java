package io.pekkoraft.server.http.structures;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.CatchUpCheck;
import io.pekkoraft.server.http.request.WaitingRequests;
import io.pekkoraft.server.http.request.WriteAdmission;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.structures.Answer;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Query;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Calls the group's structures, and turns their answers into HTTP responses. */
final class StructureCalls {
  private final Duration timeout;
  private final WaitingRequests waiting;
  private final Executor executor;
  private final CatchUpCheck catchUp = new CatchUpCheck();

  /**
   * @param executor renders large answers, which keeps that work off the member's thread
   */
  StructureCalls(Duration timeout, WaitingRequests waiting, Executor executor) {
    this.timeout = timeout;
    this.waiting = waiting;
    this.executor = executor;
  }

  sealed interface CallResult {
    record Answered(Answer answer, long index) implements CallResult {}

    record Refused(HttpResponse why) implements CallResult {}
  }

  CompletionStage<HttpResponse> read(
      StructureRequest asked,
      Query query,
      ReadConsistency consistency,
      BiFunction<Answer, Long, HttpResponse> response) {
    return waiting.await(
        () -> ask(asked, query, consistency).thenApply(result -> response(result, response)));
  }

  CompletionStage<HttpResponse> update(
      StructureRequest asked, Command command, BiFunction<Answer, Long, HttpResponse> response) {
    return waiting.await(
        () -> ask(asked, command, timeout).thenApply(result -> response(result, response)));
  }

  private static HttpResponse response(
      CallResult result, BiFunction<Answer, Long, HttpResponse> response) {
    return result instanceof CallResult.Answered answered
        ? response.apply(answered.answer(), answered.index())
        : ((CallResult.Refused) result).why();
  }

  CompletionStage<CallResult> ask(
      StructureRequest asked, Query query, ReadConsistency consistency) {
    return RequestMemory.of(asked.request())
        .read(asked.group(), Layout.query(query), consistency, timeout)
        .thenApplyAsync(
            outcome ->
                outcome instanceof ReadOutcome.Answered answered
                    ? resultOf(answered.index(), answered.answer())
                    : new CallResult.Refused(Problem.of(((ReadOutcome.Refused) outcome).why())),
            executor);
  }

  /**
   * Proposes the command if the store has room for it. A retried request needs no room if the group
   * has already stored its answer.
   */
  CompletionStage<CallResult> ask(StructureRequest asked, Command command, Duration within) {
    byte[] bytes = Layout.command(command);
    if (WriteAdmission.onlyFrees(command)) {
      return propose(asked, command, bytes, within);
    }
    if (command instanceof Command.Acquire acquire) {
      return acquire(asked, acquire, bytes, within);
    }
    return catchUp.whenRecent(
        asked.group(),
        bytes.length,
        command instanceof Command.Update update ? update.changes().size() : 1,
        within,
        left -> propose(asked, command, bytes, left),
        StructureCalls::resultOf);
  }

  /**
   * Acquires or renews a lock. An owner must not lose its lock because other clients fill the
   * store. So a request that would be refused for lack of room, or delayed by the {@link
   * CatchUpCheck}, is first tried as a renewal. A renewal needs no room, and does not wait for this
   * node to catch up.
   */
  private CompletionStage<CallResult> acquire(
      StructureRequest asked, Command.Acquire acquire, byte[] bytes, Duration within) {
    NodeLimits limits = RequestMemory.of(asked.request()).limits();
    boolean keyFits = WriteAdmission.admitsKey(limits, asked.once(), false);
    if (asked.once().isAnswered(limits.state(), 1)
        || (keyFits
            && WriteAdmission.admitsOwner(limits)
            && catchUp.isRecentAfter(bytes.length, 1))) {
      return propose(asked, acquire, bytes, within);
    }
    long startNanos = System.nanoTime();
    Command renew = new Command.Renew(acquire.name(), acquire.owner(), acquire.timeToLiveNanos());
    return asked
        .group()
        .propose(Layout.command(renew), within)
        .thenApply(StructureCalls::resultOf)
        .thenCompose(result -> {
          if (!(result instanceof CallResult.Answered renewal)) {
            return CompletableFuture.completedFuture(result);
          }
          Answer.Status status = renewal.answer().status();
          Duration left = within.minusNanos(System.nanoTime() - startNanos);
          if (status == Answer.Status.HELD && !(keyFits && asked.once().isGiven())) {
            return CompletableFuture.completedFuture(result);
          }
          if (left.isNegative() || left.isZero()) {
            return CompletableFuture.completedFuture(resultOf(new Outcome.TimedOut(within)));
          }
          return status == Answer.Status.FREE
              ? addOwner(asked, acquire, bytes, left)
              : propose(asked, acquire, bytes, left);
        });
  }

  private CompletionStage<CallResult> addOwner(
      StructureRequest asked, Command.Acquire acquire, byte[] bytes, Duration within) {
    NodeLimits limits = RequestMemory.of(asked.request()).limits();
    return catchUp.whenRecent(
        asked.group(),
        bytes.length,
        1,
        within,
        left ->
            WriteAdmission.admitsOwner(limits) || asked.once().isAnswered(limits.state(), 1)
                ? propose(asked, acquire, bytes, left)
                : CompletableFuture.completedFuture(
                    new CallResult.Refused(limits.refusal(Usage.Resource.STORE))),
        StructureCalls::resultOf);
  }

  private static CompletionStage<CallResult> propose(
      StructureRequest asked, Command command, byte[] bytes, Duration within) {
    RequestMemory memory = RequestMemory.of(asked.request());
    if (!WriteAdmission.admitsKey(
        memory.limits(), asked.once(), WriteAdmission.onlyFrees(command))) {
      return CompletableFuture.completedFuture(
          new CallResult.Refused(memory.limits().refusal(Usage.Resource.IDEMPOTENCY_KEYS)));
    }
    Supplier<CompletionStage<Outcome>> proposal =
        () -> asked.once().propose(asked.group(), 0, bytes, within);
    CompletionStage<Outcome> outcome =
        asked.once().isAnswered(memory.limits().state(), 1)
            ? proposal.get()
            : WriteAdmission.propose(memory, command, proposal);
    return outcome.thenApply(StructureCalls::resultOf);
  }

  static CallResult resultOf(Outcome outcome) {
    return outcome instanceof Outcome.Committed committed
        ? resultOf(committed.index(), committed.result())
        : new CallResult.Refused(Problem.of(outcome));
  }

  private static CallResult resultOf(long index, byte[] bytes) {
    Answer answer = Layout.answer(bytes);
    return switch (answer.status()) {
      case REFUSED -> new CallResult.Refused(Problem.of(new Outcome.Rejected(answer.reason())));
      case NOT_MET ->
          new CallResult.Refused(
              Problem.notMet(
                  "a condition is not met, so nothing is changed; the current revisions are "
                      + answer.items().stream()
                          .map(item -> item.key() + ": " + item.revision())
                          .distinct()
                          .toList()));
      default -> new CallResult.Answered(answer, index);
    };
  }

  static HttpResponse json(String name, long value) {
    return Answers.json(Json.render(Map.of(name, value)));
  }

  static CompletionStage<HttpResponse> now(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
  }
}
