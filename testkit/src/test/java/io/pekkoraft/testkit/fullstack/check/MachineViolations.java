package io.pekkoraft.testkit.fullstack.check;

import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.VirtualWorld;
import io.pekkoraft.testkit.safety.Violations;

/**
 * Reports each violation to the simulated world, with the name of the machine on which it occurred.
 */
record MachineViolations(VirtualWorld world) implements Violations<Machine> {
  @Override
  public void report(Machine machine, String invariant, String what) {
    world.violation(invariant, machine.name() + " " + what);
  }
}
