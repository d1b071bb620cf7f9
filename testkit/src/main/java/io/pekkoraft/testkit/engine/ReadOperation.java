package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.message.OutcomeEncoding;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.testkit.Counters;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client's read, with its outcome. */
public final class ReadOperation implements ReadRequest {
  private final Simulator simulation;
  private final SimulatedMember node;
  private final byte[] query;
  private final ReadConsistency consistency;
  private final Consumer<Outcome> then;
  private final long askedNanos;
  private final long mustSee;
  private @Nullable Outcome outcome;

  ReadOperation(
      Simulator simulation,
      SimulatedMember node,
      byte[] query,
      ReadConsistency consistency,
      Consumer<Outcome> then) {
    this.simulation = simulation;
    this.node = node;
    this.query = query;
    this.consistency = consistency;
    this.then = then;
    this.askedNanos = simulation.nowNanos();
    this.mustSee = simulation.invariants().mustSee(node, consistency);
  }

  public SimulatedMember node() {
    return node;
  }

  /** Returns the index of the last entry that a correct answer must include. */
  public long mustSee() {
    return mustSee;
  }

  /** Returns the outcome, or null while the read is pending. */
  public @Nullable Outcome outcome() {
    return outcome;
  }

  /**
   * Times the read out. In production, the request queue enforces this deadline even if the member
   * does not respond.
   */
  void deadline(Duration after) {
    complete(new Outcome.TimedOut(after));
  }

  @Override
  public byte[] command() {
    return query;
  }

  @Override
  public ReadConsistency consistency() {
    return consistency;
  }

  @Override
  public boolean isBarrier() {
    return false;
  }

  @Override
  public boolean mayTakeEffect() {
    throw simulation.invariants().violation("a read is never appended", toString());
  }

  @Override
  public boolean isDone() {
    return outcome != null;
  }

  @Override
  public void complete(ReadOutcome answer) {
    complete(OutcomeEncoding.encode(answer));
  }

  @Override
  public void complete(Outcome answer) {
    if (outcome == null) {
      outcome = answer;
      simulation
          .counters()
          .add(
              answer instanceof Outcome.Committed
                  ? Counters.Kind.READ_ANSWERED
                  : Counters.Kind.READ_REFUSED);
      simulation.invariants().answered(this, answer);
      then.accept(answer);
    }
  }

  @Override
  public String toString() {
    return "%s at %s, asked at %s ms, must see %d, answered %s"
        .formatted(consistency, node.id(), askedNanos / 1e6, mustSee, outcome);
  }
}
