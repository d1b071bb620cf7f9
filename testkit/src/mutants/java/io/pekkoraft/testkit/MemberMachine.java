package io.pekkoraft.testkit;

import io.pekkoraft.testkit.engine.EventQueue;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;

/**
 * A simulated machine that runs a member. The machine's session with the coordination group starts
 * and ends with the member's process.
 */
record MemberMachine(Simulator simulation, SimulatedMember node) implements SessionMachine {

  @Override
  public String name() {
    return node.id().value();
  }

  @Override
  public int index() {
    return node.index();
  }

  @Override
  public boolean isRunning() {
    return node.isRunning();
  }

  @Override
  public long bootId() {
    return node.running().bootId();
  }

  @Override
  public long localNanos() {
    return node.localNanos();
  }

  @Override
  public long virtualDuration(long ownNanos) {
    return node.clock().virtualDuration(ownNanos);
  }

  @Override
  public long pausedNanos() {
    return node.pausedNanos();
  }

  @Override
  public boolean isPaused() {
    return node.isPaused();
  }

  @Override
  public void later(long afterNanos, Runnable what) {
    if (node.isRunning()) {
      simulation.scheduleAt(simulation.nowNanos() + afterNanos, node, bootId(), what);
    }
  }

  @Override
  public void arrives(long atNanos, Runnable what) {
    simulation.scheduleAt(atNanos, node, EventQueue.ANY_BOOT, what);
  }
}
