package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.testkit.Counters;
import java.util.EnumMap;
import java.util.Map;

/** The timers and the monotonic clock of one process. */
public final class SimulatedTimers {
  private final Simulator simulation;
  private final SimulatedMember node;
  private final SimulatedProcess process;
  private final Map<Timeout, EventQueue.Event> timers = new EnumMap<>(Timeout.class);

  private long lateTimerNanos;

  /**
   * How far {@link #fireElectionTimer} has temporarily put the clock ahead, so that the leader's
   * last message seems old.
   */
  private long aheadNanos;

  SimulatedTimers(Simulator simulation, SimulatedMember node, SimulatedProcess process) {
    this.simulation = simulation;
    this.node = node;
    this.process = process;
  }

  void arm(Timeout timer, long afterNanos) {
    if (!process.hasCrashed()) {
      simulation.invariants().timerChanged(node, timer);
      long after = node.clock().virtualDuration(afterNanos);
      if (lateTimerNanos > 0) {
        after += simulation.random().nextLong(lateTimerNanos);
        simulation.counters().add(Counters.Kind.TIMER_LATE);
      }
      timers.put(
          timer,
          simulation.scheduleAt(simulation.nowNanos() + after, node, process.bootId(), timer));
    }
  }

  void cancel(Timeout timer) {
    simulation.invariants().timerChanged(node, timer);
    timers.remove(timer);
  }

  /**
   * Replaces a timer's event with the rescheduled event {@code now}, after a pause of the process
   * has deferred the original.
   */
  void waited(Timeout timer, EventQueue.Event earlier, EventQueue.Event now) {
    if (isArmed(earlier, timer)) {
      timers.put(timer, now);
    }
  }

  /** Returns false if the timer was cancelled or restarted after this event was scheduled. */
  boolean isArmed(EventQueue.Event event, Timeout timer) {
    EventQueue.Event armed = timers.get(timer);
    return armed != null && armed.sequence() == event.sequence();
  }

  /**
   * Fires the election timer now, even if the member has just heard from a leader. To make the
   * leader's last message seem old, the member's clock is put ahead. The clock is put back as soon
   * as the role changes, so the election itself uses the correct time.
   */
  public void fireElectionTimer() {
    if (!timers.containsKey(Timeout.ELECTION)) {
      throw new IllegalStateException(node.id() + " has no election timer: it is " + node.kind());
    }
    simulation.listen(
        new SimulationListener() {
          @Override
          public void roleChanged(
              SimulatedMember of, RaftStatus.Role from, RaftStatus.Role to, long term, String why) {
            aheadNanos = of == node ? 0 : aheadNanos;
          }
        });
    process.later(
        0,
        (Runnable)
            () -> {
              simulation.note(node, "its election timer fires");
              aheadNanos = 4 * simulation.electionTimeoutNanos();
              node.deliver(Timeout.ELECTION);
              aheadNanos = 0;
            });
  }

  /** Timers that are armed from now on fire late. */
  public void delayTimers(long upToNanos) {
    lateTimerNanos = upToNanos;
  }

  long monotonicNanos() {
    return node.localNanos() + aheadNanos;
  }
}
