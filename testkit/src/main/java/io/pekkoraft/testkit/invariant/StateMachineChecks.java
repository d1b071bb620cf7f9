package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.ProtocolState;
import io.pekkoraft.testkit.engine.Checks;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.workload.ApplicationState;
import io.pekkoraft.testkit.workload.SimulatedState;
import org.jspecify.annotations.Nullable;

/** Passes the events of one process's state machine to the relevant checks. */
final class StateMachineChecks implements Checks.OfStateMachine {
  private final Invariants invariants;
  private final SimulatedMember node;
  private final SimulatedState state;
  private final TimerChecks.Watch timers;

  StateMachineChecks(Invariants invariants, SimulatedMember node, SimulatedState state) {
    this.invariants = invariants;
    this.node = node;
    this.state = state;
    this.timers = invariants.timers().new Watch();
  }

  @Override
  public CommandContext watched(CommandContext context, long operation) {
    return timers.of(context, operation);
  }

  @Override
  public void timerDue(String name) {
    timers.due(name);
  }

  @Override
  public void effectBegun(Effect effect) {
    invariants.effects().begun(node, effect);
  }

  @Override
  public void effectWorked(Effect effect) {
    invariants.effects().worked(effect);
  }

  @Override
  public void held(LogEntry entry, long stateIndex) {
    invariants.states().held(node, entry, state, stateIndex);
  }

  @Override
  public void applied(LogEntry entry, byte[] result, @Nullable LogEntry called, ProtocolState own) {
    if (entry.kind() == LogEntry.Kind.COMMAND && called == null) {
      invariants.states().skipped(node, entry);
    }
    // Sessions keep the replies, so their check would report a changed handler without naming it.
    boolean isStateFirst = state instanceof ApplicationState user && user.isReplicated();
    if (isStateFirst) {
      invariants.states().applied(node, entry, result, state);
    }
    if (entry.kind() == LogEntry.Kind.SESSION) {
      invariants.sessions().applied(node, entry, called, own);
      timers.applied(node, entry);
      invariants.effects().applied(node, entry);
      invariants.versions().applied(node, entry);
    }
    if (!isStateFirst) {
      invariants.states().applied(node, entry, result, state);
    }
  }

  @Override
  public void witnessed(LogEntry entry, byte[] result) {
    invariants.states().applied(node, entry, result, state);
  }

  @Override
  public void opensSnapshot(String file, boolean exists) {
    invariants.states().opensSnapshot(node, file, exists);
  }

  @Override
  public void restoring() {
    timers.restored();
  }

  @Override
  public void restored(SnapshotDescriptor snapshot, long stateIndex) {
    invariants.states().restored(node, snapshot, state, stateIndex);
  }
}
