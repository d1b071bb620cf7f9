package io.pekkoraft.cli.admin;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.server.health.Health;
import io.pekkoraft.server.health.Health.Problem;
import io.pekkoraft.server.health.HealthVerdict;
import java.util.Comparator;
import java.util.List;

/** Finds the {@link Health} of a group from outside. */
public final class Verdicts {
  private Verdicts() {}

  static Health of(JsonFields json) {
    HealthVerdict.Level level =
        json.text("level").equals("healthy")
            ? HealthVerdict.Level.HEALTHY
            : HealthVerdict.Level.DEGRADED;
    return new Health(
        new HealthVerdict(
            json.flag("writable") ? level : HealthVerdict.Level.FAILING,
            json.text("headline"),
            json.text("detail")),
        json.objects("problems", one -> new Problem(one.texts("members"), one.text("text"))));
  }

  /** Takes the verdict of a member, preferably the leader, or else derives one. */
  public static Health of(Survey survey) {
    if (survey.answering().isEmpty()) {
      return new Health(
          HealthVerdict.NO_ANSWER,
          survey.nodes().stream()
              .map(node -> new Problem(List.of(node.name()), node.failure().detail()))
              .toList());
    }
    return AdminReply.ofAll(survey.leaderFirst().subList(0, 1), Admin::health).stream()
        .flatMap(answer -> answer.value().flatMap(health -> health).stream())
        .findFirst()
        .orElseGet(() -> derived(survey));
  }

  private static Health derived(Survey survey) {
    List<Node> asked =
        survey.answering().stream().filter(node -> !node.says(NodeStatus::removed)).toList();
    List<Admin.Report> reports = AdminReply.values(AdminReply.ofAll(asked, Admin::report));
    HealthVerdict verdict =
        reports.stream()
            .max(
                Comparator.comparingLong((Admin.Report report) -> report.self().term())
                    .thenComparing(report -> report.self().role() == RaftStatus.Role.LEADER))
            .map(
                newest ->
                    HealthVerdict.of(
                        newest.members(), reports.stream().map(Admin.Report::self).toList()))
            .orElse(
                new HealthVerdict(
                    HealthVerdict.Level.FAILING,
                    "No group: writes fail",
                    "No node that answers is a member of a group."));
    boolean stalled =
        verdict.writable()
            && reports.stream().anyMatch(report -> !report.self().problem().isEmpty())
            && survey.node(survey.leader()).filter(Verdicts::appliesNothing).isPresent();
    return new Health(
        stalled ? HealthVerdict.STALLED : verdict,
        survey.statuses().stream()
            .filter(status -> !status.reason().isEmpty())
            .map(status -> new Problem(List.of(status.node()), status.reason()))
            .toList());
  }

  /** Asks a leader that has entries to apply a second time, as {@code GET /health} does. */
  private static boolean appliesNothing(Node leader) {
    NodeStatus before = leader.status().orElseThrow();
    if (before.appliedIndex() >= before.lastIndex()) {
      return false;
    }
    Deadline.in(HealthVerdict.STALLED_AFTER).await();
    return AdminReply.values(AdminReply.ofAll(List.of(leader), Admin::status)).stream()
        .anyMatch(
            after ->
                after.node().equals(before.node())
                    && after.term() == before.term()
                    && after.appliedIndex() == before.appliedIndex());
  }
}
