package io.pekkoraft.cluster.member;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Asks the other processes whether a group works without this process's member. Thread-safe.
 *
 * <p>A member that cannot read its log does not know its epoch, so the answers may come from a
 * group that was restored without it, or from the old members of a group that it has replaced. Such
 * a group lacks the member's writes. Only a group that lists the member's incarnation counts.
 */
final class LeaderSurvey {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ProcessContext here;

  LeaderSurvey(ProcessContext here) {
    this.here = here;
  }

  /**
   * Returns a stage that says whether a leader and a majority in its term have answered. The
   * leader's word alone is not enough, because it notices late that its followers have stopped.
   */
  CompletionStage<Boolean> isLedWithout(Identity own) {
    Set<String> processes = new TreeSet<>(here.book().addresses().values());
    processes.addAll(here.surveyed());
    processes.removeAll(List.of(here.address(), ""));
    List<RaftStatus> answers = new CopyOnWriteArrayList<>();
    return CompletableFuture.allOf(
            processes.stream()
                .map(process -> ask(process, own, answers).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .handle((all, someAreSilent) ->
            answers.stream().anyMatch(it -> knows(it, own) && leads(it, answers)));
  }

  private CompletionStage<?> ask(String process, Identity own, List<RaftStatus> answers) {
    return RemoteAdmin.of(here.system())
        .ask(process, new RemoteQuestion.Status(own.group()), TIMEOUT)
        .thenAccept(answer -> {
          if (answer instanceof RemoteAnswer.Status other
              && other.status().group().cluster().equals(own.cluster())) {
            answers.add(other.status());
            other
                .status()
                .configuration()
                .members()
                .forEach(it -> here.surveyed().add(it.address()));
          }
        });
  }

  private static boolean knows(RaftStatus status, Identity own) {
    return status.configuration().has(own.node(), own.incarnation());
  }

  /** A witness does not count as the leader, because it has no state to give to a new member. */
  private static boolean leads(RaftStatus status, List<RaftStatus> answers) {
    Member leader = status.configuration().member(status.node());
    return status.role() == Role.LEADER
        && leader != null
        && !leader.witness()
        && status.configuration().isMajority(voter -> supports(voter, status, answers));
  }

  private static boolean supports(NodeId voter, RaftStatus leader, List<RaftStatus> answers) {
    return answers.stream()
        .anyMatch(it ->
            it.node().equals(voter)
                && it.group().equals(leader.group())
                && it.term() == leader.term()
                && (it.role() == Role.LEADER || it.role() == Role.FOLLOWER));
  }
}
