package io.pekkoraft.journal.placement;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.transport.AddressBook;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks the members of a partition whether their replicas are ready. The leader tracks only their
 * logs, and a member with a complete log can still have a failed or lagging store.
 */
record ReplicaCheck(RemoteAdmin admin, AddressBook book) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Completes with the members that answer this leader and are ready. */
  CompletionStage<Set<NodeId>> readyMembers(RaftStatus leader) {
    CompletionStage<Set<NodeId>> all = CompletableFuture.completedFuture(new HashSet<>());
    for (MemberProgress progress : leader.progress()) {
      all =
          all.thenCombine(
              isReady(leader, progress),
              (ready, isReady) -> {
                if (isReady) {
                  ready.add(progress.member());
                }
                return ready;
              });
    }
    return all;
  }

  private CompletionStage<Boolean> isReady(RaftStatus leader, MemberProgress progress) {
    NodeId id = progress.member();
    if (id.equals(leader.node())) {
      return CompletableFuture.completedFuture(RaftHealth.of(leader).ready());
    }
    String address = book.address(id);
    if (address == null || !progress.answers()) {
      return CompletableFuture.completedFuture(false);
    }
    return admin
        .ask(address, new RemoteQuestion.Status(leader.group().group()), TIMEOUT)
        .handle((answer, silent) ->
            answer instanceof RemoteAnswer.Status other
                && other.status().node().equals(id)
                && RaftHealth.of(other.status()).ready());
  }
}
