package io.pekkoraft.role.replication;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.role.apply.OwnResults;
import io.pekkoraft.role.apply.ResultSamples;
import io.pekkoraft.role.context.NodeContext;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The leader's side of the comparison of results. Followers hold themselves to the leader's
 * results, and the leader holds itself to those of a majority. See {@link OwnResults}.
 *
 * <p>If the leader is the one that differs, all followers are contradicted for a moment. They agree
 * with each other, so the leader is contradicted too, and hands over. Its successor finds that a
 * majority has its results, which ends its verdict, and then those of its followers.
 */
public final class ResultVote {
  private final NodeContext node;
  private final OwnResults own;
  private final List<Progress> followers;

  ResultVote(NodeContext node, OwnResults own, List<Progress> followers) {
    this.node = node;
    this.own = own;
    this.followers = followers;
  }

  /** Returns the samples for a heartbeat. Nobody is held to those of a contradicted leader. */
  List<Integer> samplesFor(Progress follower) {
    return own.isContradicted() || !isComparable(follower)
        ? List.of()
        : ResultSamples.of(own.history(), follower.results().asked());
  }

  private boolean isComparable(Progress follower) {
    return !follower.isWitness() && node.isUnderstoodBy(follower.follower, Feature.RUNNING_RESULTS);
  }

  /** Notes a follower's reply, and begins or ends the verdict against this leader. */
  void count(Progress follower, HeartbeatReply reply) {
    ResultAgreement results = ResultAgreement.of(reply, isComparable(follower), own.history());
    if (results.differs() && !follower.results().differs()) {
      node.observer().resultsDiffer(results.differsAt(), follower.follower);
    }
    follower.results(results);
    if (own.isContradicted()) {
      long index = results.index();
      Stream<NodeId> same = voters(other -> other.isSame() && other.index() >= index);
      if (results.isSame() && isMajority(Stream.concat(same, Stream.of(node.self())).toList())) {
        own.confirm(index);
      }
    } else if (results.differs() && isMajority(differingLike(results))) {
      own.contradict(results.index(), differingLike(results));
    }
  }

  /** Returns the contradicted voters that differ from this leader in the same way. */
  private List<NodeId> differingLike(ResultAgreement results) {
    Integer distance = results.distance();
    return distance == null || results.isSame()
        ? List.of()
        : voters(other -> other.differs() && distance.equals(other.distance())).toList();
  }

  /**
   * Returns whether a follower may take over the leadership, or send its state to other members. A
   * contradicted one may only if a majority has its results.
   */
  public boolean isTrusted(Progress follower) {
    return !follower.results().differs() || isMajority(differingLike(follower.results()));
  }

  public boolean isLeaderContradicted() {
    return own.isContradicted();
  }

  private Stream<NodeId> voters(Predicate<ResultAgreement> chosen) {
    return followers.stream()
        .filter(follower -> chosen.test(follower.results()))
        .map(follower -> follower.follower)
        .filter(node.state().configuration()::isVoter);
  }

  private boolean isMajority(List<NodeId> members) {
    return node.state().configuration().isMajority(members::contains);
  }
}
