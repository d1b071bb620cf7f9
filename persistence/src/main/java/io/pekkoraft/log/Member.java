package io.pekkoraft.log;

import io.pekkoraft.annotation.StableApi;

/**
 * A member of a group, as a {@link Configuration} lists it.
 *
 * @param id the member's name
 * @param incarnation the identity of its data directory. A node whose disk was wiped returns with
 *     the same name but another incarnation. It is then no longer this member, so its votes and
 *     acknowledgements do not count
 * @param address the address of its actor system, in the form {@code pekko://system@host:port}
 * @param witness true if the member votes and acknowledges entries, but stores no commands or state
 *     and never becomes the leader. This flag cannot change as long as the member keeps its data
 *     directory
 * @param onlyLearns true for a permanent learner, which the group never promotes automatically. It
 *     is false for a learner that is catching up to become a voter, and for a standby
 */
@StableApi
public record Member(
    NodeId id, long incarnation, String address, boolean witness, boolean onlyLearns) {

  /** Creates a member that may become a voter. */
  public Member(NodeId id, long incarnation, String address, boolean witness) {
    this(id, incarnation, address, witness, false);
  }

  /** Creates an ordinary member, which stores both the log and the state. */
  public Member(NodeId id, long incarnation, String address) {
    this(id, incarnation, address, false);
  }

  /**
   * Returns a placeholder for a permanent learner with this name, whose process has not joined the
   * group yet.
   */
  public static Member toLearn(NodeId id) {
    return new Member(id, 0, "", false, true);
  }

  /**
   * Returns false for a placeholder from {@link #toLearn}, until a process has joined under its
   * name.
   */
  public boolean hasJoined() {
    return incarnation != 0;
  }

  /** Returns a copy with another address. */
  public Member at(String newAddress) {
    return new Member(id, incarnation, newAddress, witness, onlyLearns);
  }

  /** Returns a copy with another value of {@code onlyLearns}. */
  public Member onlyLearning(boolean only) {
    return only == onlyLearns ? this : new Member(id, incarnation, address, witness, only);
  }

  /**
   * Returns the components as text, and omits {@code witness} and {@code onlyLearns} if they are
   * false.
   */
  @Override
  public String toString() {
    return "Member[id="
        + id
        + ", incarnation="
        + incarnation
        + ", address="
        + address
        + (witness ? ", witness" : "")
        + (onlyLearns ? ", only learns]" : "]");
  }
}
