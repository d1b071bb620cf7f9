package io.pekkoraft.server.health;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The answers of all members of a group to one round of questions.
 *
 * @param own the answer of the member in the process that asked
 * @param answers one for each member of the configuration in {@code own}
 * @param stalled whether the leader was asked a second time, and had applied nothing in between
 */
public record HealthSurvey(Explanation own, List<Answer> answers, boolean stalled) {

  /**
   * One member's answer.
   *
   * @param why null if the member did not answer in time
   */
  public record Answer(Member member, @Nullable Explanation why, Duration took) {}

  public HealthVerdict verdict() {
    if (own.status().group().incarnation() == 0) {
      return HealthVerdict.NOT_STARTED;
    }
    return stalled
        ? HealthVerdict.STALLED
        : HealthVerdict.of(own.status().configuration(), reports());
  }

  /** Returns the status of the leader of the newest term, among the members that answered. */
  public Optional<RaftStatus> leader() {
    return answers.stream()
        .map(Answer::why)
        .filter(Objects::nonNull)
        .map(Explanation::status)
        .filter(status -> status.role() == RaftStatus.Role.LEADER)
        .max(Comparator.comparingLong(RaftStatus::term));
  }

  boolean hasProblems() {
    return reports().stream().anyMatch(report -> !report.problem().isEmpty());
  }

  /**
   * Returns the verdict with the problems. A problem that several members report is listed once.
   */
  public Health health() {
    Map<String, List<String>> membersByProblem = new LinkedHashMap<>();
    for (MemberReport report : reports()) {
      if (!report.problem().isEmpty()) {
        membersByProblem
            .computeIfAbsent(report.problem(), problem -> new ArrayList<>())
            .add(report.id().value());
      }
    }
    return new Health(
        verdict(),
        membersByProblem.entrySet().stream()
            .map(one -> new Health.Problem(one.getValue(), one.getKey()))
            .toList());
  }

  /** Includes the own answer if this member has been removed, or has not joined yet. */
  private List<MemberReport> reports() {
    List<Explanation> all =
        new ArrayList<>(answers.stream().map(Answer::why).filter(Objects::nonNull).toList());
    if (!all.contains(own)) {
      all.add(own);
    }
    return all.stream().map(MemberReport::of).toList();
  }
}
