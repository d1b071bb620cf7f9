package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.RestoreRule.Answer;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.RestoredLog;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Asks another process whether it is a <em>rival</em>, which has writes that the restored or
 * recovered groups of this node lack. The questions do not reveal this node's epochs. Thread-safe.
 */
final class RivalSurvey {
  private static final Duration TIMEOUT = Duration.ofSeconds(7);

  /** The maximum number of groups to ask about in one round. A process may have thousands. */
  private static final int MOST_GROUPS = 100;

  private final ActorSystem<?> system;
  private final Map<String, RestoredLog> restored;
  private final Map<String, Identity> identities = new HashMap<>();

  RivalSurvey(ActorSystem<?> system, DataDirectory data, Map<String, RestoredLog> restored) {
    this.system = system;
    this.restored = restored;
    restored.keySet().forEach(group -> identities.put(group, data.identity(group)));
  }

  /**
   * @param onRival receives the status of each member that is a rival, before the stage completes
   * @return a stage that fails if the process does not answer
   */
  CompletionStage<Answer> ask(String process, int round, Consumer<RaftStatus> onRival) {
    return ask(process, new RemoteQuestion.Groups())
        .thenCompose(groups -> ask(process, ((RemoteAnswer.Groups) groups).all(), round, onRival))
        .thenApply(claimsData -> claimsData ? Answer.CLAIMS_DATA : Answer.COMPLETE);
  }

  private CompletionStage<Boolean> ask(
      String process, List<String> groups, int round, Consumer<RaftStatus> onRival) {
    List<RaftStatus> statuses = new CopyOnWriteArrayList<>();
    Consumer<RemoteAnswer> onAnswer =
        answer -> {
          RaftStatus status = ((RemoteAnswer.Status) answer).status();
          if (isRival(status)) {
            onRival.accept(status);
          }
          statuses.add(status);
        };
    List<String> shared = new ArrayList<>(groups);
    shared.retainAll(restored.keySet());
    Collections.rotate(shared, round * MOST_GROUPS);
    return CompletableFuture.allOf(
            shared.stream()
                .limit(MOST_GROUPS)
                .map(group -> ask(process, new RemoteQuestion.Status(group)).thenAccept(onAnswer))
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(all -> claimsData(process, groups, statuses));
  }

  /**
   * A member with a leader is a rival, because it can get a write at any moment. Other members are
   * compared as in an election (Raft 5.4.1). A status does not show the term of the last entry or
   * which entries are writes, so a member may be a rival although it has nothing of value.
   */
  private boolean isRival(RaftStatus status) {
    RestoredLog log = restored.get(status.group().group());
    Identity own = identities.get(status.group().group());
    if (log == null
        || own == null
        || !own.cluster().equals(status.group().cluster())
        || status.lastIndex() == 0
        || status.configuration().has(own.node(), own.incarnation())) {
      return false;
    }
    return (status.leader() != null && status.role() != RaftStatus.Role.FAILED)
        || !GroupIdentity.replaces(log.epoch(), status.group().incarnation())
        || new LogPosition(status.term(), status.lastIndex()).compareTo(log.taken()) > 0;
  }

  /** Returns whether the member's group was restored or recovered later than this node's. */
  boolean isOfLaterEpoch(RaftStatus status) {
    RestoredLog log = restored.get(status.group().group());
    return log != null && GroupIdentity.replaces(status.group().incarnation(), log.epoch());
  }

  /**
   * Finds out whether a process has data of a restored group, but does not run its member yet. A
   * client and a node with an empty disk run no member either, so the statuses are not enough.
   */
  private CompletionStage<Boolean> claimsData(
      String process, List<String> groups, List<RaftStatus> statuses) {
    Set<String> notRunning = new HashSet<>(restored.keySet());
    groups.forEach(notRunning::remove);
    for (RaftStatus status : statuses) {
      if (status.role() == RaftStatus.Role.FAILED && status.lastIndex() == 0) {
        notRunning.add(status.group().group()); // The member may have failed to read its log.
      } else if (status.role() == RaftStatus.Role.RECOVERING) {
        if (status.group().incarnation() != 0) {
          return CompletableFuture.completedFuture(true); // The member is reading its log.
        }
        notRunning.add(status.group().group());
      }
    }
    if (notRunning.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    return ask(process, new RemoteQuestion.Inventory())
        .thenApply(answer ->
            answer instanceof RemoteAnswer.Inventory stored
                && Stream.concat(
                        stored.idle().stream(),
                        stored.replicas().stream().map(replica -> replica.group().group()))
                    .anyMatch(notRunning::contains));
  }

  private CompletionStage<RemoteAnswer> ask(String process, RemoteQuestion question) {
    return RemoteAdmin.of(system).ask(process, question, TIMEOUT);
  }
}
