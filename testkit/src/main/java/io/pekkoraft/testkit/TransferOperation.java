package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.util.function.Consumer;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** A leadership transfer that a test has requested, with its outcome. */
@StableApi
public final class TransferOperation {
  private final Simulator simulation;
  private final SimulatedMember node;
  private @Nullable TransferOutcome outcome;
  private Consumer<TransferOutcome> then = answer -> {};

  @InternalApi
  public TransferOperation(Simulator simulation, SimulatedMember node) {
    this.simulation = simulation;
    this.node = node;
  }

  /** Returns the outcome, or null while the transfer is in progress. */
  public @Nullable TransferOutcome outcome() {
    return outcome;
  }

  /** Passes the outcome to the consumer as soon as it is known. */
  @InternalApi
  public void then(Consumer<TransferOutcome> consumer) {
    then = consumer;
    if (outcome != null) {
      consumer.accept(outcome);
    }
  }

  @InternalApi
  public void ended(TransferOutcome answer) {
    if (outcome == null) {
      outcome = answer;
      simulation.tell(listener -> listener.transferEnded(node, answer));
      simulation.invariants().transferEnded(node, answer);
      then.accept(answer);
    }
  }

  /**
   * Ends the transfer with a timeout. In production, the {@code RaftGroup} does this, even if the
   * member does not respond.
   */
  @InternalApi
  public void deadline() {
    ended(new TransferOutcome.Aborted("no answer in time"));
  }
}
