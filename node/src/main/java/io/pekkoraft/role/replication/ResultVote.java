package io.pekkoraft.role.replication;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.ResultHashes;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.role.context.NodeContext;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides at the leader which members are <em>outvoted</em>: their state machines return other
 * results for commands than a majority of the voters does. Such a member answers no reads, and
 * transfers the leadership to another member if it is or becomes the leader. It still votes and
 * stores the log.
 *
 * <p>The decision that a member is outvoted is called a <em>verdict</em>. It requires evidence that
 * a majority agrees. So if every member has different results, for example because the results
 * contain a timestamp, all members go on serving. If a majority agreed only by chance, the verdict
 * is withdrawn when the members of that majority differ from each other. A member that is merely
 * absent, or no longer a voter, is no such evidence. {@link ResultHashes} has the other ways in
 * which a verdict ends.
 */
public final class ResultVote {
  private final NodeContext node;
  private final ResultHashes results;
  private final List<Progress> followers;

  /** The voters that have agreed with each other against this leader in its present term. */
  private List<NodeId> againstLeader = List.of();

  ResultVote(NodeContext node, ResultHashes results, List<Progress> followers) {
    this.node = node;
    this.results = results;
    this.followers = followers;
  }

  /**
   * If a follower reports that its results differ from the leader's, tells it whether it is
   * outvoted. Called at each heartbeat.
   */
  void tell(Progress follower) {
    long index = follower.results().differsAt();
    if (index == 0 || !node.isUnderstoodBy(follower.follower, Feature.OUTVOTING)) {
      return;
    }
    if (results.isOutvoted()) {
      // The leader itself is outvoted, so it withdraws any verdict against a member of the
      // majority. Otherwise two outvoted members could hand the leadership back and forth.
      if (againstLeader.contains(follower.follower)) {
        liftVerdict(follower);
      }
      return;
    }
    List<NodeId> agreeing = leaderAnd(other -> agreesAt(other, index));
    if (agreeing.size() > 1 && isMajority(agreeing)) {
      node.send(follower.follower, new Outvoted(node.state().term(), index, agreeing));
    } else if (standsAlone()) {
      liftVerdict(follower);
    }
  }

  private void liftVerdict(Progress follower) {
    node.send(follower.follower, Outvoted.withdrawal(node.state().term()));
  }

  /** Returns whether several followers have results, and all of them differ from this leader. */
  private boolean standsAlone() {
    return fullFollowers().count() > 1 && fullFollowers().allMatch(one -> one.results().differs());
  }

  /**
   * Returns the hash of this leader's result for the entry that the follower disputes, provided
   * that a majority has that result if the follower has it too. Otherwise returns null. An outvoted
   * follower learns from it that the others have come round to its result, or which result it must
   * compute.
   */
  @Nullable Integer majoritysResult(Progress follower) {
    long index = follower.results().differsAt();
    Predicate<Progress> agrees = other -> other.results().agreesThrough(index);
    return !results.isOutvoted()
            && node.isUnderstoodBy(follower.follower, Feature.SINGLE_RESULTS)
            && isMajority(leaderAnd(agrees.or(follower::equals)))
        ? results.single(index)
        : null;
  }

  /**
   * Returns whether the follower's result at this index is known to equal the leader's. That is not
   * known for the entries in a snapshot that the follower has recently restored, because it has not
   * compared their results.
   */
  private static boolean agreesAt(Progress follower, long index) {
    ResultAgreement agreement = follower.results();
    return agreement.agreesThrough(index)
        && agreement.differedThrough() < index
        && (agreement.resultHash() != 0 || follower.snapshotIndex() < index);
  }

  /** A member that does not vote counts, because it may be a voter that has replaced its disk. */
  private boolean mayMajorityAgree() {
    Configuration members = node.state().configuration();
    return isMajority(leaderAnd(follower -> !follower.results().differs()))
        || fullFollowers()
            .anyMatch(one -> !one.results().differs() && !members.isVoter(one.follower));
  }

  /**
   * Checks whether this leader is outvoted. It is outvoted if the follower that has just replied
   * has different results, and a majority shares those results.
   */
  void judgeLeader(Progress follower) {
    int hash = follower.results().resultHash();
    long index = follower.appliedIndex();
    if (!follower.results().differs()
        || hash == 0
        || index > results.newest()
        || hash == results.hashAt(index)) {
      return;
    }
    List<NodeId> agreeing =
        voters(
                other ->
                    other.appliedIndex() == index
                        && other.results().resultHash() == hash
                        && other.results().differs())
            .toList();
    if (isMajority(agreeing)) {
      againstLeader = agreeing;
      // A follower that is outvoted itself reports an older entry, which this leader has right.
      long disputed =
          fullFollowers()
              .filter(other -> agreeing.contains(other.follower))
              .mapToLong(other -> other.results().differsAt())
              .max()
              .orElseThrow();
      results.outvote(disputed, agreeing, false);
    }
  }

  /**
   * Returns whether a follower may take over the leadership, or send its state to other members. A
   * follower with different results is not trusted as long as a majority may still agree with this
   * leader. This holds even before this leader has a verdict, because an earlier leader may already
   * have found that follower outvoted. An outvoted leader trusts the majority that has outvoted it,
   * or any follower if none of that majority can take over. It accepts no commands, so the group
   * would otherwise stand still.
   */
  public boolean isTrusted(Progress follower) {
    if (!results.isOutvoted()) {
      return !follower.results().differs() || !mayMajorityAgree();
    }
    List<NodeId> majority = againstLeader.isEmpty() ? results.outvotedBy() : againstLeader;
    return majority.contains(follower.follower)
        || voters(this::isAvailable).noneMatch(majority::contains);
  }

  private boolean isAvailable(Progress follower) {
    return follower.delivery() == null
        && follower.quietNanos(node.monotonicNanos()) < node.settings().electionTimeoutNanos();
  }

  public boolean isLeaderOutvoted() {
    return results.isOutvoted();
  }

  private List<NodeId> leaderAnd(Predicate<Progress> chosen) {
    return Stream.concat(Stream.of(node.self()), voters(chosen)).toList();
  }

  private Stream<Progress> fullFollowers() {
    return followers.stream().filter(follower -> !follower.isWitness());
  }

  private Stream<NodeId> voters(Predicate<Progress> chosen) {
    return fullFollowers()
        .filter(chosen)
        .map(follower -> follower.follower)
        .filter(node.state().configuration()::isVoter);
  }

  private boolean isMajority(List<NodeId> members) {
    return node.state().configuration().isMajority(members::contains);
  }
}
