package io.pekkoraft.server.health;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.DistantMember;
import io.pekkoraft.log.Member;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members of one group at once. Callers that come while a round is under way share it, so
 * that many HTTP clients cause no more traffic between the members than one does.
 */
public final class Surveyor {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final ActorSystem<?> system;
  private @Nullable CompletableFuture<HealthSurvey> round;

  public Surveyor(ActorSystem<?> system) {
    this.system = system;
  }

  /**
   * Completes at most a second after the local member has answered, or three if the leader has to
   * be asked twice.
   *
   * @param local this process's member of the group
   */
  public CompletionStage<HealthSurvey> survey(RaftGroup local) {
    return survey(local::why, local);
  }

  /**
   * Surveys a group that has no member in this process, beginning with the answer of any member.
   */
  public CompletionStage<HealthSurvey> surveyFrom(Supplier<CompletionStage<Explanation>> first) {
    return survey(first, null);
  }

  private synchronized CompletionStage<HealthSurvey> survey(
      Supplier<CompletionStage<Explanation>> first, @Nullable RaftGroup local) {
    if (round == null || round.isDone()) {
      long start = System.nanoTime();
      round =
          first
              .get()
              .thenCompose(own -> askAll(own, since(start)))
              .thenCompose(survey -> checkProgress(survey, local))
              .toCompletableFuture();
    }
    return round.copy();
  }

  private CompletionStage<HealthSurvey> askAll(Explanation own, Duration took) {
    List<CompletableFuture<HealthSurvey.Answer>> answers =
        own.status().configuration().members().stream()
            .map(
                member ->
                    member.id().equals(own.status().node())
                        ? CompletableFuture.completedFuture(
                            new HealthSurvey.Answer(member, own, took))
                        : ask(own.status().group().group(), member))
            .toList();
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            all ->
                new HealthSurvey(
                    own, answers.stream().map(CompletableFuture::join).toList(), false));
  }

  /**
   * Members whose disks or state machines hang still answer, and report a problem. Whether writes
   * succeed all the same shows only in the leader's progress.
   */
  private CompletionStage<HealthSurvey> checkProgress(
      HealthSurvey survey, @Nullable RaftGroup local) {
    RaftStatus before = survey.leader().orElse(null);
    if (before == null
        || before.appliedIndex() >= before.lastIndex()
        || !survey.hasProblems()
        || !survey.verdict().writable()) {
      return CompletableFuture.completedFuture(survey);
    }
    CompletableFuture<Boolean> paused = new CompletableFuture<>();
    var unused =
        system
            .scheduler()
            .scheduleOnce(
                HealthVerdict.STALLED_AFTER,
                () -> paused.complete(true),
                system.executionContext());
    return paused
        .thenCompose(over -> askAgain(survey, before, local))
        .handle(
            (after, failure) ->
                new HealthSurvey(
                    survey.own(),
                    survey.answers(),
                    failure == null
                        && after.node().equals(before.node())
                        && after.term() == before.term()
                        && after.appliedIndex() == before.appliedIndex()));
  }

  private CompletionStage<RaftStatus> askAgain(
      HealthSurvey survey, RaftStatus leader, @Nullable RaftGroup local) {
    RaftStatus own = survey.own().status();
    if (local != null && leader.node().equals(own.node())) {
      return local.status();
    }
    Member member = Objects.requireNonNull(own.configuration().member(leader.node()));
    return DistantMember.at(system, member.address()).status(own.group().group(), TIMEOUT);
  }

  /** Another member may run at the address by now; its answer does not count for this one. */
  private CompletableFuture<HealthSurvey.Answer> ask(String group, Member member) {
    long start = System.nanoTime();
    return DistantMember.at(system, member.address())
        .why(group, TIMEOUT)
        .handle(
            (why, failure) ->
                new HealthSurvey.Answer(
                    member,
                    failure == null && why.status().node().equals(member.id()) ? why : null,
                    since(start)))
        .toCompletableFuture();
  }

  private static Duration since(long startNanos) {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }
}
