package io.pekkoraft.journal.placement;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.transport.AddressBook;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Asks the leader of a partition whether this node has been removed from the partition's group. */
record RemovalCheck(RemoteAdmin admin, AddressBook book) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * Completes with true if one of the given nodes leads the partition, and confirms that its
   * committed configuration does not include this node.
   *
   * @param hasLog whether the data directory holds a log of this node's member
   */
  CompletionStage<Boolean> isRemoved(RaftStatus own, boolean hasLog, List<NodeId> asked) {
    CompletionStage<Boolean> any = CompletableFuture.completedFuture(false);
    for (NodeId id : asked) {
      String address = book.address(id);
      if (address != null) {
        any = any.thenCombine(ask(address, own, hasLog), Boolean::logicalOr);
      }
    }
    return any;
  }

  private CompletionStage<Boolean> ask(String address, RaftStatus own, boolean hasLog) {
    return admin
        .ask(address, new RemoteQuestion.Status(own.group().group()), TIMEOUT)
        .thenCompose(answer ->
            answer instanceof RemoteAnswer.Status other && excludes(other.status(), own, hasLog)
                ? isCommitted(address, other.status())
                : CompletableFuture.completedFuture(false))
        .exceptionally(silent -> false);
  }

  /**
   * Returns whether the leader's status shows that this node was removed. If this node has a log,
   * it does not trust a leader of another epoch, which may lack this node's data. Nor does it trust
   * a leader of an earlier term, which may not know that this node was added.
   */
  static boolean excludes(RaftStatus leader, RaftStatus own, boolean hasLog) {
    boolean isSameEpoch = leader.group().equals(own.group());
    boolean knowsAsMuch = own.role() != RaftStatus.Role.RECOVERING && leader.term() >= own.term();
    return leader.role() == RaftStatus.Role.LEADER
        && leader.configuration().member(own.node()) == null
        && (!hasLog || (isSameEpoch && knowsAsMuch));
  }

  /**
   * Finds out whether the leader's configuration is committed, by requesting a change to the same
   * configuration. Such a change writes nothing, and succeeds once the configuration is committed.
   */
  private CompletionStage<Boolean> isCommitted(String address, RaftStatus leader) {
    Configuration members = leader.configuration();
    return admin
        .ask(
            address,
            new RemoteQuestion.Change(leader.group().group(), members, members, TIMEOUT),
            TIMEOUT)
        .thenApply(
            answer -> answer instanceof RemoteAnswer.Changed changed && changed.outcome().isDone());
  }
}
