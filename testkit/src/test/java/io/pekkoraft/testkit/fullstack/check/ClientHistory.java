package io.pekkoraft.testkit.fullstack.check;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.VirtualWorld;
import io.pekkoraft.testkit.fullstack.storage.DurableLog.StateMark;
import io.pekkoraft.testkit.safety.ClientSafety;
import io.pekkoraft.testkit.safety.CommitSafety;
import io.pekkoraft.testkit.safety.StateSafety;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records the applied commands and the outcomes that clients received. It checks that all members
 * apply the same commands in the same order, and that every applied command was proposed.
 */
public final class ClientHistory {
  private final VirtualWorld world;
  private final TreeMap<Long, Applied> applied = new TreeMap<>();
  private final ClientSafety<ByteBuffer> clients;
  private final CommitSafety<Machine> commits;
  private final StateSafety<Machine> states;
  private int acknowledged;
  private int indeterminate;
  private int refused;

  @SuppressWarnings("ArrayRecordComponent") // these records are never compared
  private record Applied(byte[] result, long chain) {}

  public ClientHistory(VirtualWorld world) {
    this.world = world;
    this.clients =
        new ClientSafety<>((command, invariant, what) ->
            world.violation(invariant, "a command of " + command.capacity() + " bytes " + what));
    this.commits = new CommitSafety<>(new MachineViolations(world));
    this.states = new StateSafety<>(new MachineViolations(world));
  }

  public int acknowledged() {
    return acknowledged;
  }

  public int indeterminate() {
    return indeterminate;
  }

  public int refused() {
    return refused;
  }

  /** Returns the highest index that any member has applied, or 0 if there is none. */
  public long lastApplied() {
    return applied.isEmpty() ? 0 : applied.lastKey();
  }

  /** Returns the expected state at an index that some member has applied. */
  StateMark stateAt(long index) {
    Map.Entry<Long, Applied> last = applied.floorEntry(index);
    return last == null ? new StateMark(0, 0) : new StateMark(last.getKey(), last.getValue().chain);
  }

  public void proposed(byte[] command) {
    clients.proposed(ByteBuffer.wrap(command));
  }

  public void answered(byte[] command, Outcome outcome) {
    if (outcome instanceof Outcome.Committed committed) {
      acknowledged++;
      Applied there = applied.get(committed.index());
      clients.acknowledged(
          ByteBuffer.wrap(command),
          committed.index(),
          () -> there != null && Arrays.equals(there.result, committed.result()));
    } else if (outcome instanceof Outcome.Indeterminate) {
      indeterminate++;
    } else {
      refused++;
      clients.failed(ByteBuffer.wrap(command));
    }
    world.trace().mix(outcome.getClass().getSimpleName());
  }

  /**
   * Records that a member has applied a command, and compares the result and the state with those
   * of the other members.
   *
   * @param chain a hash of all commands that the member has applied, including this one
   */
  public void applied(Machine machine, long index, byte[] command, byte[] result, long chain) {
    Applied first = applied.get(index);
    if (first == null) {
      if (index < lastApplied()) {
        states.sameState(
            machine,
            stateAt(index).chain(),
            chain,
            () -> "applies " + index + ", which others left out");
      }
      applied.put(index, new Applied(result.clone(), chain));
      clients.committed(ByteBuffer.wrap(command.clone()), index);
    } else {
      states.sameResult(machine, first.result, result, () -> "has a different result at " + index);
      states.sameState(machine, first.chain, chain, () -> "has a different state at " + index);
    }
    world.trace().mix(index);
    world.trace().mix(chain);
  }

  /** Checks the state of a member that has restored the snapshot taken at {@code index}. */
  public void restored(Machine machine, long index, long chain) {
    if (index != 0) {
      states.snapshotState(
          machine,
          stateAt(index),
          new StateMark(index, chain),
          () -> "restores the wrong state for index " + index);
    }
  }

  /** Checks the index of a command that a member is about to apply. */
  public void applies(Machine machine, long previousIndex, long index) {
    commits.applies(machine, previousIndex, index, true);
  }
}
