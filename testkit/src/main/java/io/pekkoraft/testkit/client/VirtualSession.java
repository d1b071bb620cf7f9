package io.pekkoraft.testkit.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.workload.CommandNumbers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A session on virtual time, by one member. All but the methods that users call is in the run. */
final class VirtualSession implements RaftSession {
  private static final int WORDS = 3;

  private final Simulator simulation;
  private final SimulatedMember node;
  private final Requests requests;
  private final Duration timeToLive;
  private final TreeSet<Long> unanswered = new TreeSet<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private long nextNumber = 1;
  private boolean opening;
  private boolean closed;
  private volatile long id;

  VirtualSession(
      Simulator simulation, SimulatedMember node, Requests requests, Duration timeToLive) {
    this.simulation = simulation;
    this.node = node;
    this.requests = requests;
    this.timeToLive = timeToLive;
  }

  @Override
  public long id() {
    return id;
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    Objects.requireNonNull(command, "command");
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    requests.enter(answer, () -> begin(command, timeout, answer));
    return answer;
  }

  private void begin(byte[] command, Duration timeout, CompletableFuture<Outcome> answer) {
    if (closed) {
      answer.complete(new Outcome.Rejected("this session was closed; open another"));
      return;
    }
    long operation = simulation.newOperation();
    long number = nextNumber++;
    unanswered.add(number);
    long endNanos = simulation.nowNanos() + timeout.toNanos();
    waiting.add(
        () ->
            ask(
                number,
                operation,
                CommandNumbers.numbered(operation, command),
                Duration.ofNanos(endNanos - simulation.nowNanos()),
                answer));
    if (id != 0) {
      goOn();
    } else if (!opening) {
      open(timeout);
    }
  }

  private void open(Duration timeout) {
    opening = true;
    AskedOnce.ask(
        simulation,
        node,
        () -> new SessionRequest.Open(timeToLive.toNanos()),
        timeout,
        outcome -> {
          opening = false;
          if (outcome instanceof Outcome.Committed committed) {
            id = committed.index();
            liveOn();
          }
          goOn();
        });
  }

  private void goOn() {
    List<Runnable> now = List.copyOf(waiting);
    waiting.clear();
    now.forEach(Runnable::run);
  }

  private void ask(
      long number,
      long operation,
      byte[] command,
      Duration left,
      CompletableFuture<Outcome> answer) {
    if (id == 0 || left.isNegative() || left.isZero()) {
      answered(number, new Outcome.NoLeader("no session was opened in time"), answer);
      return;
    }
    AskedOnce.ask(
        simulation,
        node,
        () -> new SessionRequest.Command(id, number, unanswered.first(), command),
        left,
        outcome -> {
          boolean doubtful = outcome instanceof Outcome.Indeterminate;
          simulation.invariants().answeredInSession(operation, outcome, doubtful);
          answered(number, outcome, answer);
        });
  }

  private void answered(long number, Outcome outcome, CompletableFuture<Outcome> answer) {
    unanswered.remove(number);
    answer.complete(outcome);
    endIfOver();
  }

  private void liveOn() {
    Duration pause = timeToLive.dividedBy(WORDS);
    simulation.schedule(
        pause.toNanos(),
        () -> {
          if (!closed) {
            AskedOnce.ask(
                simulation,
                node,
                () ->
                    new SessionRequest.KeepAlive(
                        id, unanswered.isEmpty() ? nextNumber : unanswered.first()),
                pause,
                outcome -> {
                  if (!(outcome instanceof Outcome.Rejected)) {
                    liveOn();
                  }
                });
          }
        });
  }

  @Override
  public void close() {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    requests.enter(
        done,
        () -> {
          boolean first = !closed;
          closed = true;
          if (first) {
            endIfOver();
          }
          done.complete(first);
        });
  }

  private void endIfOver() {
    if (closed && unanswered.isEmpty() && id != 0) {
      AskedOnce.ask(
          simulation, node, () -> new SessionRequest.Close(id), timeToLive, outcome -> {});
    }
  }
}
