package io.pekkoraft.admin.health;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The members' answers to one round of health requests.
 *
 * @param basis the answer from which the list of members is taken
 * @param answers the answers that arrived in time, including {@code basis}
 * @param stalled whether the leader had entries to apply, and had applied none of them when it was
 *     asked a second time
 */
public record HealthSurvey(Explanation basis, List<Answer> answers, boolean stalled) {

  /** One member's answer, with the source through which the member can be asked again. */
  public record Answer(Explanation why, Duration took, Surveyor.Source source) {
    public RaftStatus status() {
      return why.status();
    }
  }

  public Optional<Answer> answer(NodeId member) {
    return answers.stream().filter(answer -> answer.status().node().equals(member)).findFirst();
  }

  /**
   * Returns the status of the member that answered as the leader. If several did, the one with the
   * highest term is chosen.
   */
  public Optional<RaftStatus> leader() {
    return answers.stream()
        .map(Answer::status)
        .filter(status -> status.role() == RaftStatus.Role.LEADER)
        .max(Comparator.comparingLong(RaftStatus::term));
  }

  public HealthVerdict verdict() {
    if (basis.status().group().incarnation() == 0) {
      return HealthVerdict.NOT_STARTED;
    }
    return stalled ? HealthVerdict.STALLED : new VerdictRule(this).verdict();
  }

  /**
   * Returns the group's overall health together with the members' problems. A problem that several
   * members report is listed once.
   */
  public Health health() {
    Map<String, List<String>> membersByProblem = new LinkedHashMap<>();
    for (Answer answer : answers) {
      String problem = VerdictRule.problem(answer.status());
      if (!problem.isEmpty()) {
        membersByProblem
            .computeIfAbsent(problem, first -> new ArrayList<>())
            .add(answer.status().node().value());
      }
    }
    return new Health(
        verdict(),
        membersByProblem.entrySet().stream()
            .map(one -> new Health.Problem(one.getValue(), one.getKey()))
            .toList());
  }
}
