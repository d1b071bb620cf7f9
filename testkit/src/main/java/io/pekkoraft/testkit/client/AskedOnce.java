package io.pekkoraft.testkit.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.testkit.OperatorRequest;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What takes effect once, asked again and again on virtual time until it is known what became of
 * it, as a member in production does for its clients.
 */
final class AskedOnce {
  private final Simulator simulation;
  private final SimulatedMember node;
  private final Supplier<SessionRequest> request;
  private final long endNanos;
  private final Consumer<Outcome> then;

  /** Why an earlier attempt may have taken effect; null if none has. */
  private @Nullable String doubt;

  private AskedOnce(
      Simulator simulation,
      SimulatedMember node,
      Supplier<SessionRequest> request,
      Duration timeout,
      Consumer<Outcome> then) {
    this.simulation = simulation;
    this.node = node;
    this.request = request;
    this.endNanos = simulation.nowNanos() + timeout.toNanos();
    this.then = then;
  }

  /**
   * @param request the same each time, but for the answers that the client has
   * @param then told the outcome of all attempts, when {@code timeout} is over at the latest
   */
  static void ask(
      Simulator simulation,
      SimulatedMember node,
      Supplier<SessionRequest> request,
      Duration timeout,
      Consumer<Outcome> then) {
    new AskedOnce(simulation, node, request, timeout, then).ask();
  }

  private void ask() {
    OperatorRequest attempt =
        new OperatorRequest(LogEntry.Kind.SESSION, request.get().toBytes()) {
          @Override
          public void answered(Outcome outcome) {
            AskedOnce.this.answered(outcome);
          }
        };
    if (node.isRunning()) {
      node.running().propose(attempt);
    }
    simulation.schedule(endNanos - simulation.nowNanos(), attempt::deadline);
  }

  private void answered(Outcome outcome) {
    if (outcome instanceof Outcome.Indeterminate unknown && doubt == null) {
      doubt = unknown.reason();
    }
    boolean mayHelp =
        outcome instanceof Outcome.Indeterminate
            || outcome instanceof Outcome.NoLeader
            || outcome instanceof Outcome.NotLeader
            || outcome instanceof Outcome.Overloaded;
    long pauseNanos = simulation.settings().heartbeatInterval().toNanos();
    if (mayHelp && simulation.nowNanos() + pauseNanos < endNanos) {
      simulation.schedule(pauseNanos, this::ask);
    } else {
      then.accept(
          doubt == null || outcome instanceof Outcome.Committed
              ? outcome
              : new Outcome.Indeterminate(doubt + "; asked again: " + outcome));
    }
  }
}
