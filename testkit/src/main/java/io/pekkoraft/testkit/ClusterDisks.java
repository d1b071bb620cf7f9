package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.engine.WrittenLogs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The methods of {@link Cluster} that write, damage and delay disks, and block state machines. */
@StableApi
abstract class ClusterDisks extends ClusterFaults {
  private final WrittenLogs logs;

  ClusterDisks(Simulator simulation) {
    super(simulation);
    logs = new WrittenLogs(simulation);
  }

  /**
   * Appends one empty entry for each given term to the log of a member that is down.
   *
   * @throws IllegalArgumentException if Raft could not produce the resulting log
   */
  public void writeLog(String name, long... terms) {
    for (long term : terms) {
      logs.add(member(name), term, null);
    }
  }

  /**
   * Appends commands of one term to the disk of a member that is down. You can give the same
   * entries to several members.
   *
   * @throws IllegalArgumentException if Raft could not produce the resulting log
   */
  public void writeLog(String name, long term, List<byte[]> commands) {
    for (byte[] command : commands) {
      logs.add(member(name), term, command);
    }
  }

  /**
   * Writes a current term and a vote to the disk of a member that is down.
   *
   * @param vote the member that it has voted for, or null for none
   */
  public void writeTerm(String name, long term, @Nullable String vote) {
    logs.setTerm(member(name), term, vote == null ? null : member(vote).id());
  }

  /**
   * Corrupts the newest entry on the disk of a member that is down. The member detects the damage
   * when it starts, and does not take part in the group from then on.
   *
   * @throws IllegalStateException if the member is running, or has no entry outside a snapshot
   */
  public void damage(String name) {
    step("damage the log of " + name);
    SimulatedMember node = member(name);
    if (node.isRunning() || !node.disk().damageLastEntry()) {
      throw new IllegalStateException(
          name + (node.isRunning() ? " runs" : " has no entry on its disk"));
    }
    node.damaged();
  }

  /**
   * Replaces the disk of a member that is down with an empty one. The member then lacks its votes
   * and the entries that it has acknowledged, so it does not take part in the group from then on.
   *
   * @throws IllegalStateException if the member is running
   */
  public void wipe(String name) {
    step("wipe the disk of " + name);
    member(name).wipe();
  }

  /** Keeps the member's writes from reaching its disk, until {@link #releaseWrites}. */
  public void holdWrites(String name) {
    step("hold the writes of " + name);
    member(name).running().storage().holdWrites();
  }

  /** Lets the member's writes reach its disk again. */
  public void releaseWrites(String name) {
    step("release the writes of " + name);
    member(name).running().storage().releaseWrites();
  }

  /**
   * Blocks the member's state machine until {@link #releaseStateMachine} or the end of its process.
   */
  public void holdStateMachine(String name) {
    step("hold the state machine of " + name);
    member(name).running().hangStateMachine(true);
  }

  /** Lets a blocked state machine continue. */
  public void releaseStateMachine(String name) {
    step("release the state machine of " + name);
    member(name).running().hangStateMachine(false);
  }

  /** Makes the member's disk {@code factor} times slower, until its process ends. */
  public void slowDisk(String name, int factor) {
    step("slow the disk of " + name + " by a factor of " + factor);
    if (factor < 1) {
      throw new IllegalArgumentException("the slowdown factor must be at least 1, not " + factor);
    }
    member(name).running().storage().slowDisk(factor, Long.MAX_VALUE);
  }

  /**
   * Makes the member's next write fail. The seed decides whether the data is stored anyway. From
   * then on the member does not take part in the group until it is {@link #restart restarted}.
   */
  public void failNextWrite(String name) {
    step("fail the next write of " + name);
    member(name).running().storage().failNextWrite();
  }

  /**
   * Makes the member's next write fail, and lets the test decide what happens to the data.
   *
   * @param stored whether the data reaches the disk despite the failure
   */
  public void failNextWrite(String name, boolean stored) {
    member(name).running().storage().decideInFlight(stored);
    failNextWrite(name);
  }
}
