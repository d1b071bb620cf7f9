package io.pekkoraft.testkit.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.workload.CommandNumbers;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Wraps a production session for a simulation. It passes each call to the simulation thread, and
 * checks each outcome against the command's actual effect.
 */
final class VirtualSession implements RaftSession {
  /**
   * How long {@link #closeAsync} waits for the confirmation. {@link Requests} fails the test if a
   * request stays unanswered for a minute, as it would while the member is down.
   */
  private static final Duration LONGEST_CLOSE = Duration.ofSeconds(10);

  private final Simulator simulation;
  private final SimulatedMember node;
  private final Requests requests;
  private final RaftSession session;

  VirtualSession(
      Simulator simulation, SimulatedMember node, Requests requests, RaftSession session) {
    this.simulation = simulation;
    this.node = node;
    this.requests = requests;
    this.session = session;
  }

  @Override
  public long id() {
    return session.id();
  }

  @Override
  public long epoch() {
    return session.epoch();
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    byte[] copy = Objects.requireNonNull(command, "command").clone();
    Objects.requireNonNull(timeout, "timeout");
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    requests.enter(answer, () -> begin(copy, timeout, answer));
    return answer;
  }

  private void begin(byte[] command, Duration timeout, CompletableFuture<Outcome> answer) {
    long operation = simulation.operations().newOperation();
    Consumer<Outcome> answered = simulation.commands().sent(node, operation, command);
    var unused =
        session
            .propose(CommandNumbers.numbered(operation, command), timeout)
            .thenAccept(outcome -> {
              // The check runs in a separate event, because this CompletionStage would swallow
              // an InvariantViolation.
              simulation.schedule(
                  0,
                  () -> {
                    check(operation, outcome);
                    answered.accept(outcome);
                    answer.complete(outcome);
                  });
            });
  }

  private void check(long operation, Outcome outcome) {
    boolean doubtful = outcome instanceof Outcome.Indeterminate;
    simulation.invariants().answeredInSession(operation, outcome, doubtful);
  }

  @Override
  public void close() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    requests.enter(
        done,
        () -> {
          session.close();
          done.complete(true);
        });
  }

  @Override
  public CompletionStage<Boolean> closeAsync() {
    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    requests.enter(
        confirmed,
        () -> {
          var unused = session.closeAsync().thenAccept(confirmed::complete);
          simulation.schedule(LONGEST_CLOSE.toNanos(), () -> confirmed.complete(false));
        });
    return confirmed;
  }
}
