package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.MembershipRequest;
import io.pekkoraft.message.OutcomeEncoding;
import io.pekkoraft.testkit.engine.Simulator;
import java.util.function.Consumer;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** A membership change that a test has requested, with its outcome. */
@StableApi
public final class MembersOperation extends OperatorRequest implements MembershipRequest {
  private final WantedMembers members;
  private final Simulator simulation;
  private Consumer<MembershipOutcome> then = outcome -> {};

  @InternalApi
  public MembersOperation(Simulator simulation, WantedMembers members) {
    super(LogEntry.Kind.CONFIGURATION, members.toBytes());
    this.simulation = simulation;
    this.members = members;
  }

  @Override
  @InternalApi
  public WantedMembers members() {
    return members;
  }

  /** Returns the outcome, or null while the change is in progress. */
  public @Nullable MembershipOutcome outcome() {
    Outcome known = answer();
    return known == null ? null : OutcomeEncoding.decodeMembership(known);
  }

  /** Passes the outcome to the listener as soon as it is known. */
  @InternalApi
  public void then(Consumer<MembershipOutcome> listener) {
    MembershipOutcome known = outcome();
    if (known == null) {
      then = listener;
    } else {
      listener.accept(known);
    }
  }

  @Override
  @InternalApi
  public void complete(MembershipOutcome outcome) {
    complete(OutcomeEncoding.encode(outcome));
  }

  @Override
  @InternalApi
  public void answered(Outcome outcome) {
    MembershipOutcome read = OutcomeEncoding.decodeMembership(outcome);
    simulation.noteWorld("the change of members ends: " + read);
    simulation.schedule(0, () -> simulation.invariants().changeEnded(this, read));
    then.accept(read);
  }

  @Override
  public String toString() {
    return "to " + members.wanted() + ", " + answer();
  }
}
