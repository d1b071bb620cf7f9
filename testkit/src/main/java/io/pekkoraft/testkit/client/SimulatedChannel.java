package io.pekkoraft.testkit.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.RequestChannel;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.SessionTable;
import io.pekkoraft.message.OutcomeEncoding;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.testkit.OperatorRequest;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends the production client's requests to one simulated member. The channel outlives crashes:
 * while the member is down, requests time out.
 */
record SimulatedChannel(Simulator simulation, SimulatedMember node, Requests requests)
    implements RequestChannel {

  @Override
  public CompletionStage<Outcome> submit(byte[] command, Duration timeout, LongPredicate inEpoch) {
    return submitInTerm(0, command, timeout);
  }

  CompletionStage<Outcome> submitInTerm(long term, byte[] command, Duration timeout) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    requests.enter(
        answer,
        () -> simulation.operations().propose(node, command, term, timeout, answer::complete));
    return answer;
  }

  @Override
  public CompletionStage<ReadOutcome> submitRead(
      byte[] query, ReadConsistency consistency, Duration timeout, LongPredicate inEpoch) {
    CompletableFuture<ReadOutcome> answer = new CompletableFuture<>();
    Consumer<Outcome> then = outcome -> answer.complete(OutcomeEncoding.decodeRead(outcome));
    requests.enter(
        answer, () -> simulation.operations().read(node, query, consistency, timeout, then));
    return answer;
  }

  /** Only the simulation thread may call this method. */
  @Override
  public CompletionStage<Outcome> submitOnce(
      SessionRequest request, Duration timeout, LongPredicate inEpoch) {
    if (timeout.isZero() || timeout.isNegative()) {
      return CompletableFuture.completedFuture(new Outcome.TimedOut(timeout));
    }
    CompletableFuture<Outcome> result = new CompletableFuture<>();
    OperatorRequest attempt =
        new OperatorRequest(LogEntry.Kind.SESSION, request.toBytes()) {
          @Override
          public void answered(Outcome outcome) {
            result.complete(outcome);
          }
        };
    if (node.isRunning()) {
      node.running().propose(attempt);
    }
    simulation.schedule(timeout.toNanos(), attempt::deadline);
    return result;
  }

  @Override
  public Duration retryAfter() {
    return simulation.settings().heartbeatInterval();
  }

  @Override
  public int capacity() {
    return SessionTable.MAX_ANSWERS;
  }

  @Override
  public @Nullable Outcome refusal() {
    return null;
  }

  @Override
  public boolean isRemote() {
    return false;
  }

  /** Returns a constant epoch, because a simulated group is never recovered or restored. */
  @Override
  public long epoch() {
    return simulation.group().incarnation();
  }

  @Override
  public RequestTracer tracer() {
    return RequestTracer.NONE;
  }
}
