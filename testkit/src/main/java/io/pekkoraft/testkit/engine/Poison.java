package io.pekkoraft.testkit.engine;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.testkit.workload.CommandNumbers;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Lists the poisoned commands, which make state machines throw. A command fails either on all
 * members, which simulates a bug, or on one member, which simulates a faulty machine.
 */
public final class Poison {
  private final Map<Long, @Nullable SimulatedMember> operations = new HashMap<>();

  /**
   * @param only the member on which the command fails, or null for all members
   */
  public void add(long operation, @Nullable SimulatedMember only) {
    operations.put(operation, only);
  }

  public void fix() {
    operations.clear();
  }

  boolean harms(SimulatedMember node, LogEntry command) {
    if (operations.isEmpty()) {
      return false;
    }
    long operation = CommandNumbers.idOf(command.payload());
    SimulatedMember only = operations.get(operation);
    return operations.containsKey(operation) && (only == null || only == node);
  }
}
