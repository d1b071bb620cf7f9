package io.pekkoraft.testkit;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.testkit.engine.SimulatedMember;
import org.apache.pekko.annotation.ApiMayChange;

/**
 * A member on its machine. The machine has a disk and a clock that outlive crashes; the process has
 * the production role, its runtime and a state machine, all of which a crash takes away.
 */
@ApiMayChange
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

  /** Starts a new process, with what is on the disk. */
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

  /** Stops the process, not the time: it handles what happens meanwhile when it resumes. */
  public void pause() {
    member.pause();
  }

  public void resume() {
    member.resume();
  }

  /** Its role; {@code FAILED} too while no process runs. */
  public RaftStatus.Role kind() {
    return member.kind();
  }

  public boolean isLeader() {
    return member.isLeader();
  }

  /** What the process knows; only while it runs. */
  public NodeState state() {
    return member.state();
  }

  /** What the member says about itself. */
  public RaftStatus status() {
    return member.status();
  }

  @Override
  public String toString() {
    return member.toString();
  }
}
