package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.workload.CommandNumbers;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** A command that a test has proposed, with its outcome. */
@StableApi
public final class Operation implements ClientRequest {
  private final Simulator simulation;
  private final long id;
  private final SimulatedMember node;
  private final byte[] command;
  private final boolean timed;
  private final long onlyInTerm;
  private final Consumer<Outcome> then;
  private final long proposedNanos;
  private boolean mayTakeEffect;
  private @Nullable Outcome outcome;
  private long committedIndex;

  /**
   * @param timed whether the leader adds a timestamp to the command
   */
  @InternalApi
  public Operation(
      Simulator simulation,
      long id,
      SimulatedMember node,
      byte[] rest,
      boolean timed,
      long onlyInTerm,
      Consumer<Outcome> then) {
    this.simulation = simulation;
    this.id = id;
    this.node = node;
    byte[] numbered = CommandNumbers.numbered(id, rest);
    this.command = timed ? new SessionRequest.Timed(numbered).toBytes() : numbered;
    this.timed = timed;
    this.onlyInTerm = onlyInTerm;
    this.then = then;
    this.proposedNanos = simulation.nowNanos();
  }

  boolean isCommitted() {
    return outcome instanceof Outcome.Committed;
  }

  @InternalApi
  public long id() {
    return id;
  }

  @InternalApi
  public SimulatedMember node() {
    return node;
  }

  /** Returns the outcome, or null while the command is pending. */
  public @Nullable Outcome outcome() {
    return outcome;
  }

  /**
   * Returns the result of the state machine.
   *
   * @throws IllegalStateException if the command is not committed; the message gives its outcome
   */
  public byte[] result() {
    return committed().result();
  }

  /**
   * Returns the outcome of a committed command.
   *
   * @throws IllegalStateException if the command is not committed
   */
  Outcome.Committed committed() {
    if (outcome instanceof Outcome.Committed committed) {
      return committed;
    }
    throw new IllegalStateException(
        "the command has no result, because it was not committed: " + this);
  }

  @InternalApi
  public long committedIndex() {
    return committedIndex;
  }

  @InternalApi
  public void committedAt(long index) {
    committedIndex = index;
  }

  /** Returns whether the client was told that the command will never take effect. */
  @InternalApi
  public boolean certainlyFailed() {
    return outcome != null
        && !(outcome instanceof Outcome.Committed)
        && !(outcome instanceof Outcome.Indeterminate);
  }

  /**
   * Ends the request with a timeout. In production, the request queue does this, even if the member
   * does not respond.
   */
  @InternalApi
  public void deadline(Duration after) {
    complete(
        mayTakeEffect
            ? new Outcome.Indeterminate("no answer within " + after)
            : new Outcome.TimedOut(after));
  }

  @Override
  public byte[] command() {
    return command;
  }

  @Override
  public LogEntry.Kind kind() {
    return timed ? LogEntry.Kind.SESSION : LogEntry.Kind.COMMAND;
  }

  @Override
  public boolean mayTakeEffect() {
    if (outcome == null) {
      mayTakeEffect = true;
    }
    return outcome == null;
  }

  @Override
  public long onlyInTerm() {
    return onlyInTerm;
  }

  @Override
  public boolean isDone() {
    return outcome != null;
  }

  @Override
  public void complete(Outcome answer) {
    if (outcome == null) {
      outcome = answer;
      count(answer);
      simulation
          .counters()
          .add(
              answer instanceof Outcome.Committed
                  ? Counters.Kind.ACKNOWLEDGED
                  : answer instanceof Outcome.Indeterminate
                      ? Counters.Kind.INDETERMINATE
                      : Counters.Kind.REFUSED);
      simulation.tell(listener -> listener.answered(this, answer));
      simulation.invariants().answered(this, answer);
      then.accept(answer);
    }
  }

  private void count(Outcome answer) {
    if (answer instanceof Outcome.TooLarge) {
      simulation.counters().add(Counters.Kind.TOO_LARGE);
    } else if (answer instanceof Outcome.Overloaded) {
      simulation.counters().add(Counters.Kind.OVERLOADED);
    }
  }

  @Override
  public String toString() {
    return "operation "
        + id
        + " at "
        + node.id()
        + " proposed at "
        + proposedNanos / 1e6
        + " ms, answered "
        + outcome
        + ", committed at "
        + committedIndex;
  }
}
