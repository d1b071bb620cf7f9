package io.pekkoraft.admin.health;

import io.pekkoraft.admin.health.HealthSurvey.Answer;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.DistantMember;
import io.pekkoraft.log.Member;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members of one group at once, for {@code GET /health}, the status page and {@code raft
 * health}. Concurrent callers share one round of requests, so the traffic between the members does
 * not grow with the number of HTTP clients.
 */
public final class Surveyor {
  /**
   * A leader that applies no pending entry for this long counts as {@link HealthVerdict#STALLED}.
   */
  public static final Duration STALLED_AFTER = Duration.ofSeconds(1);

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Comparator<RaftStatus> BY_AUTHORITY =
      Comparator.comparingLong(RaftStatus::term)
          .thenComparing(status -> status.role() == RaftStatus.Role.LEADER);

  /** Requests one member's {@link Explanation}, over any transport. */
  public interface Source {
    /** Returns a stage that fails if the member does not answer in time. */
    CompletionStage<Explanation> why();
  }

  private final ActorSystem<?> system;
  private @Nullable CompletableFuture<HealthSurvey> round;

  public Surveyor(ActorSystem<?> system) {
    this.system = system;
  }

  /**
   * Determines a group's health by asking the given members.
   *
   * @param later runs a task after {@link #STALLED_AFTER}
   */
  public static CompletionStage<HealthVerdict> judge(List<Source> members, Executor later) {
    return gather(members.stream().map(Surveyor::ask).toList())
        .thenCompose(answers ->
            answers.stream()
                .max(Comparator.comparing(Answer::status, BY_AUTHORITY))
                .map(basis -> conclude(basis, answers, later).thenApply(HealthSurvey::verdict))
                .orElse(CompletableFuture.completedFuture(HealthVerdict.NO_GROUP)));
  }

  /**
   * Surveys the group. Completes within one second of the local member's answer. It may take three
   * seconds if the leader has to be asked a second time, to check whether the group is stalled.
   *
   * @param local this process's member of the group
   */
  public CompletionStage<HealthSurvey> survey(RaftGroup local) {
    return survey(local::why, true);
  }

  /**
   * Surveys a group that has no member in this process, beginning with the answer of any member.
   */
  public CompletionStage<HealthSurvey> surveyFrom(Supplier<CompletionStage<Explanation>> first) {
    return survey(first::get, false);
  }

  private synchronized CompletionStage<HealthSurvey> survey(Source first, boolean isLocal) {
    if (round == null || round.isDone()) {
      round = ask(first).thenCompose(answer -> askOthers(answer, isLocal)).toCompletableFuture();
    }
    return round.copy();
  }

  private CompletionStage<HealthSurvey> askOthers(Answer first, boolean isLocal) {
    RaftStatus status = first.status();
    List<CompletionStage<Answer>> asked = new ArrayList<>();
    for (Member member : status.configuration().members()) {
      Source byAddress = () -> why(status.group().group(), member);
      asked.add(
          member.id().equals(status.node())
              ? CompletableFuture.completedFuture(
                  isLocal ? first : new Answer(first.why(), first.took(), byAddress))
              : ask(byAddress));
    }
    if (status.configuration().member(status.node())
        == null) { // The member that answered first was removed, or has not joined yet.
      asked.add(CompletableFuture.completedFuture(first));
    }
    Executor later =
        task -> {
          var unused =
              Deadlines.complete(system, new CompletableFuture<>(), STALLED_AFTER, () -> true)
                  .thenRun(task);
        };
    return gather(asked).thenCompose(answers -> conclude(first, answers, later));
  }

  private CompletionStage<Explanation> why(String group, Member member) {
    return DistantMember.at(system, member.address())
        .why(group, TIMEOUT)
        .thenApply(why -> {
          if (!why.status().node().equals(member.id())) {
            throw new IllegalStateException("another member runs at " + member.address());
          }
          return why;
        });
  }

  private static CompletionStage<Answer> ask(Source source) {
    long start = System.nanoTime();
    return source
        .why()
        .thenApply(why -> new Answer(why, Duration.ofNanos(System.nanoTime() - start), source));
  }

  /** Waits for all requests, and returns the successful answers. */
  private static CompletionStage<List<Answer>> gather(List<CompletionStage<Answer>> asked) {
    var all = asked.stream().map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .handle((ended, failure) ->
            all.stream()
                .filter(answer -> !answer.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList());
  }

  /**
   * Builds the survey, and asks the leader a second time if the group may be stalled. A member
   * whose disk or state machine hangs still answers, so only the leader's progress shows whether
   * writes succeed.
   */
  private static CompletionStage<HealthSurvey> conclude(
      Answer basis, List<Answer> answers, Executor later) {
    HealthSurvey survey = new HealthSurvey(basis.why(), answers, false);
    RaftStatus before = survey.leader().orElse(null);
    if (before == null
        || before.appliedIndex() >= before.lastIndex()
        || survey.health().problems().isEmpty()
        || !survey.verdict().writable()) {
      return CompletableFuture.completedFuture(survey);
    }
    return CompletableFuture.completedFuture(survey.answer(before.node()).orElseThrow().source())
        .thenComposeAsync(Source::why, later)
        .thenApply(Explanation::status)
        .handle((after, failure) ->
            failure == null
                && after.node().equals(before.node())
                && after.term() == before.term()
                && after.appliedIndex() == before.appliedIndex())
        .thenApply(stalled -> new HealthSurvey(basis.why(), answers, stalled));
  }
}
