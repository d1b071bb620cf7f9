package io.pekkoraft.testkit.fault;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.testkit.engine.LinkConditions;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The operations that a fault can apply to a group. Members are numbered from 0, and times are
 * virtual nanoseconds. Call all methods on the simulation thread.
 */
public interface World {
  int NOBODY = -1;

  // --- the group

  int size();

  /** Returns a leader, or {@link #NOBODY}. */
  int leader();

  long electionTimeoutNanos();

  /** Runs an action after a delay, unless all faults have been ended by then. */
  void later(long afterNanos, Runnable what);

  // --- the network

  /** Drops all messages in one direction. */
  void cut(int from, int to);

  /** Ends all cuts. */
  void heal();

  void heal(int from, int to);

  void setLinkConditions(int from, int to, LinkConditions conditions);

  /**
   * Limits a member's outgoing bandwidth.
   *
   * @param bytesPerSecond the limit, or 0 for none
   */
  void throttle(int member, long bytesPerSecond);

  /** Returns whether members use the TCP transport instead of Artery. */
  boolean hasConnections();

  /** Breaks the connections between two members. Both ends notice. */
  void breakConnections(int one, int other);

  /** Makes the current connections drop all data in one direction. Neither end notices. */
  void silenceConnections(int from, int to);

  /** Returns the most recently sent messages, oldest first. */
  List<Envelope> recent();

  /** Delivers a message to a member now. The message may name any sender. */
  void deliver(int to, Envelope envelope);

  /** Hands bytes to a member's decoder now, as the network would. */
  void deliverBytes(int to, byte[] bytes);

  // --- processes

  boolean isRunning(int member);

  void crash(int member);

  /** Starts the member unless it is running. */
  void start(int member);

  void pause(int member);

  void resume(int member);

  // --- disks

  /** Makes the next write fail. Its data may still reach the disk. */
  void failNextWrite(int member);

  /** Returns whether the process has failed and needs a restart. */
  boolean hasFailed(int member);

  void slowDisk(int member, long factor);

  void holdWrites(int member, boolean hold);

  void fillDisk(int member, boolean full);

  /** Makes writes of snapshots fail, while other writes succeed. */
  void refuseSnapshots(int member, boolean refuse);

  /** Makes the member fail to read the snapshot parts that it wants to send. */
  void hideSnapshotParts(int member, boolean hide);

  /** Flips one bit in each outgoing snapshot part. */
  void flipSnapshotParts(int member, boolean flip);

  /**
   * Crashes the member and corrupts its log, so that the member can no longer take part in the
   * group.
   *
   * @return false if the group cannot afford to lose this member, or if the log has no entry to
   *     corrupt
   */
  boolean damage(int member);

  /**
   * Crashes the member and replaces its disk with an empty one.
   *
   * @return false if the group cannot afford to lose this member
   */
  boolean wipe(int member);

  // --- clocks

  /** Makes timers fire late by a random time up to the given limit. */
  void delayTimers(int member, long upToNanos);

  /**
   * Stops a member's clock.
   *
   * @return false if clocks must stay within the drift bound in this run
   */
  boolean stopClock(int member);

  void resumeClock(int member);

  // --- state machines and clients

  void slowApply(int member, long factor);

  /** Blocks or unblocks a member's state machine. */
  void hangStateMachine(int member, boolean hang);

  /**
   * Proposes a command that makes state machines throw until they are fixed.
   *
   * @param only the member whose state machine throws, or {@link #NOBODY} for all members
   */
  void proposePoison(int member, int only);

  /** Makes poisoned commands harmless, and restarts the members that such commands have stopped. */
  void fixStateMachines();

  /** Simulates an operator who skips each poisoned command from now on. */
  void skipPoison();

  int maxCommandBytes();

  long maxUncommittedBytes();

  /** Proposes a new command through a member. */
  void propose(int member, int bytes, long timeoutNanos);

  /** Proposes a command, and retries through the next member if it is not confirmed in time. */
  void proposeAndRetry(int member, int bytes, long timeoutNanos, int retries);

  /** Reads from a member, and then asks another member for a state that is at least as new. */
  void read(int member, ReadConsistency consistency, long timeoutNanos);

  /**
   * @param to the next leader, or {@link #NOBODY} to let the leader choose
   */
  void transfer(int from, int to, long timeoutNanos);

  // --- helpers

  /** Returns a random member. */
  default int any(SplittableRandom random) {
    return random.nextInt(size());
  }

  /** Returns a random member. It favours the leader, because faults matter most there. */
  default int victim(SplittableRandom random) {
    int leader = leader();
    return leader != NOBODY && random.nextBoolean() ? leader : any(random);
  }

  /** Returns a random member other than the leader, or {@link #NOBODY} if there is none. */
  default int follower(SplittableRandom random) {
    int member = any(random);
    if (member != leader()) {
      return member;
    }
    return size() == 1 ? NOBODY : (member + 1) % size();
  }

  /**
   * Returns a random duration, which is usually below 1.5 election timeouts and never above 5
   * election timeouts.
   */
  default long randomDuration(SplittableRandom random) {
    long electionTimeout = electionTimeoutNanos();
    return random.nextLong(random.nextInt(4) == 0 ? 5 * electionTimeout : electionTimeout * 3 / 2);
  }

  default void restartLater(int member, long afterNanos) {
    later(afterNanos, () -> start(member));
  }

  default String name(int member) {
    return String.valueOf((char) ('a' + member));
  }

  /**
   * Asks the group to change to a random configuration. Sometimes this method first starts a new
   * process, so that the configuration can include a new member.
   *
   * @return a description of the request, or null if none was made
   */
  default @Nullable String changeMembers(SplittableRandom random) {
    return null;
  }
}
