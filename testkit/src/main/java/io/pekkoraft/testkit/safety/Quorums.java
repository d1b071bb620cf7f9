package io.pekkoraft.testkit.safety;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Counts majorities independently of the production code, whose counting is under test. */
public final class Quorums {
  private Quorums() {}

  /**
   * Returns whether a majority of the voters satisfy the predicate. A joint configuration needs a
   * majority of both the old and the new voters.
   */
  public static boolean isMajority(Configuration members, Predicate<NodeId> counts) {
    return isMajority(members.voters(), counts)
        && (members.outgoing().isEmpty() || isMajority(members.outgoing(), counts));
  }

  private static boolean isMajority(List<Member> voters, Predicate<NodeId> counts) {
    return 2 * voters.stream().filter(voter -> counts.test(voter.id())).count() > voters.size();
  }

  /**
   * Returns the highest number that {@code value} reaches or exceeds for a majority of the voters.
   */
  public static long reached(Configuration members, ToLongFunction<NodeId> value) {
    long reached = reached(members.voters(), value);
    return members.outgoing().isEmpty()
        ? reached
        : Math.min(reached, reached(members.outgoing(), value));
  }

  private static long reached(List<Member> voters, ToLongFunction<NodeId> value) {
    long[] values = new long[voters.size()];
    Arrays.setAll(values, i -> value.applyAsLong(voters.get(i).id()));
    Arrays.sort(values);
    return values[(values.length - 1) / 2];
  }

  /**
   * Returns whether a group may change directly from the first configuration to the second. Every
   * majority of the first must intersect every majority of the second (section 6 of the Raft
   * paper).
   */
  public static boolean isStep(Configuration from, Configuration to) {
    boolean sameVoters = ids(from.voters()).equals(ids(to.voters()));
    boolean sameOutgoing = ids(from.outgoing()).equals(ids(to.outgoing()));
    boolean enters = !from.isJoint() && ids(to.outgoing()).equals(ids(from.voters()));
    boolean leaves = from.isJoint() && !to.isJoint() && sameVoters;
    return (sameVoters && sameOutgoing) || enters || leaves;
  }

  private static List<NodeId> ids(List<Member> members) {
    return members.stream().map(Member::id).toList();
  }
}
