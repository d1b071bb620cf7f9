package io.pekkoraft.testkit;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.OutcomeEncoding;
import java.util.function.Consumer;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/** A change of the members that was asked for, and what became of it. */
@ApiMayChange
public final class MembersOperation extends OperatorRequest {
  private final WantedMembers members;
  private final Simulation simulation;
  private Consumer<MembershipOutcome> then = outcome -> {};

  MembersOperation(Simulation simulation, WantedMembers members) {
    super(LogEntry.Kind.CONFIGURATION, members.toBytes());
    this.simulation = simulation;
    this.members = members;
  }

  WantedMembers members() {
    return members;
  }

  /** Null while it is under way. */
  public @Nullable MembershipOutcome outcome() {
    Outcome known = answer();
    return known == null ? null : OutcomeEncoding.decodeMembership(known);
  }

  /** Tells somebody the outcome, once. */
  void then(Consumer<MembershipOutcome> listener) {
    MembershipOutcome known = outcome();
    if (known == null) {
      then = listener;
    } else {
      listener.accept(known);
    }
  }

  @Override
  void answered(Outcome outcome) {
    MembershipOutcome read = OutcomeEncoding.decodeMembership(outcome);
    simulation.noteWorld("the change of members ends: " + read);
    simulation.schedule(0, () -> simulation.invariants().members().ended(this, read));
    then.accept(read);
  }

  @Override
  public String toString() {
    return "to " + members.wanted() + ", " + answer();
  }
}
