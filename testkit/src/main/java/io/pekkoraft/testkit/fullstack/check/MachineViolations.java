package io.pekkoraft.testkit.fullstack.check;

import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.VirtualWorld;
import io.pekkoraft.testkit.safety.Violations;

/** Passes the violations that the checks in {@code safety} find on a machine to its world. */
record MachineViolations(VirtualWorld world) implements Violations<Machine> {
  @Override
  public void report(Machine machine, String invariant, String what) {
    world.violation(invariant, machine.name() + " " + what);
  }
}
