package io.pekkoraft.testkit.invariant;

import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;

/**
 * Checks that a state machine version is activated only if every member supports it (invariant
 * I39). A member counts as supporting the version if it has ever supported it, even if the member
 * was downgraded afterwards.
 */
public final class VersionChecks {
  private final Simulator simulation;
  private final Invariants invariants;

  VersionChecks(Simulator simulation, Invariants invariants) {
    this.simulation = simulation;
    this.invariants = invariants;
  }

  /** Called when a member has applied a {@code SESSION} entry, which may activate a version. */
  public void applied(SimulatedMember node, LogEntry entry) {
    if (SessionEntry.ofPayload(entry.payload()).request()
        instanceof SessionRequest.RaiseVersion raise) {
      for (Member member : invariants.commits().membersAt(entry.index()).members()) {
        invariants.check(
            member.witness() || simulation.workload().hasKnown(member.id(), raise.version()),
            "I39 a version is in force once all members have known it",
            node,
            () -> raise + " at " + entry + " was never supported by " + member.id());
      }
    }
  }
}
