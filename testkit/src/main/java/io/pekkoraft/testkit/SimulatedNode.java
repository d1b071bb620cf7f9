package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.testkit.engine.SimulatedMember;

/**
 * A member of a {@link Simulation} on its simulated machine. The machine's disk and clock survive a
 * crash. The process, which runs the production code and a state machine, does not survive it.
 */
@StableApi
public final class SimulatedNode {
  private final SimulatedMember member;

  SimulatedNode(SimulatedMember member) {
    this.member = member;
  }

  SimulatedMember member() {
    return member;
  }

  public NodeId id() {
    return member.id();
  }

  /** Starts a new process from the data on the disk. */
  public void start() {
    member.start();
  }

  /** Ends the process at once. The seed decides whether a write in flight reaches the disk. */
  public void crash() {
    member.crash();
  }

  public boolean isRunning() {
    return member.isRunning();
  }

  /**
   * Freezes the process while time goes on. After {@link #resume}, it handles the events that
   * occurred in the meantime.
   */
  public void pause() {
    member.pause();
  }

  public void resume() {
    member.resume();
  }

  /** Returns the member's role, which is {@code FAILED} while no process is running. */
  public RaftStatus.Role kind() {
    return member.kind();
  }

  public boolean isLeader() {
    return member.isLeader();
  }

  /** Returns the state that the process has in memory. The member must be running. */
  public NodeState state() {
    return member.state();
  }

  /** Returns the status that the member reports. */
  public RaftStatus status() {
    return member.status();
  }

  @Override
  public String toString() {
    return member.toString();
  }
}
