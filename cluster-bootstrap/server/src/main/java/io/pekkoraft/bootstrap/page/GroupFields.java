package io.pekkoraft.bootstrap.page;

import io.pekkoraft.admin.health.HealthSurvey;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.StatusTexts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON fields from which the status page renders one group. */
final class GroupFields {
  private static final int MAX_EVENTS = 10;

  private GroupFields() {}

  static Map<String, Object> of(HealthSurvey survey, Map<NodeId, String> httpAddresses) {
    RaftStatus own = survey.basis().status();
    Map<String, Object> group = new HashMap<>();
    group.put("name", own.group().group());
    group.put("verdict", survey.health().fields());
    group.put("reason", own.reason());
    group.put("seenFrom", own.node().value());
    group.put("committed", own.commitIndex());
    group.put("snapshot", own.snapshotIndex());
    group.put("room", survey.basis().queues().stream().map(GroupFields::room).toList());
    group.put(
        "members",
        own.configuration().members().stream()
            .map(member -> member(member, survey, httpAddresses))
            .toList());
    group.put("events", events(survey.basis()));
    return group;
  }

  private static Map<String, Object> room(Explanation.Queue queue) {
    return Map.of("name", queue.name(), "used", queue.holds(), "limit", queue.limit());
  }

  private static List<Map<String, Object>> events(Explanation why) {
    List<Explanation.Change> changes = why.changes();
    return changes.stream()
        .skip(Math.max(0, changes.size() - MAX_EVENTS))
        .map(change ->
            Map.<String, Object>of(
                "ago", StatusTexts.duration(change.ago()),
                "times", change.times(),
                "what", shortened(change.what(), why.status().stopped())))
        .toList();
  }

  /**
   * Shortens the text of an event if it describes a command that could not be applied. The page
   * already shows the full description below the group's health status.
   */
  private static String shortened(String event, @Nullable StoppedApplying stopped) {
    return stopped == null
        ? event
        : event.replace(stopped.toString(), "applying has stopped at entry " + stopped.index());
  }

  private static Map<String, @Nullable Object> member(
      Member member, HealthSurvey survey, Map<NodeId, String> httpAddresses) {
    Configuration members = survey.basis().status().configuration();
    Optional<RaftStatus> leader = survey.leader();
    Map<String, @Nullable Object> fields = new HashMap<>();
    fields.put("id", member.id().value());
    fields.put("address", member.address());
    fields.put("http", httpAddresses.get(member.id()));
    fields.put(
        "part",
        members.isWitness(member.id())
            ? "witness"
            : members.isVoter(member.id()) ? "voter" : "learner");
    leader.ifPresent(status -> status.lag(member.id()).ifPresent(lag -> fields.put("lacks", lag)));
    HealthSurvey.Answer answer = survey.answer(member.id()).orElse(null);
    if (answer != null) {
      RaftStatus status = answer.status();
      Duration age = status.age();
      fields.put("role", status.role().name());
      fields.put("term", status.term());
      fields.put("committed", status.commitIndex());
      fields.put("applied", status.appliedIndex());
      fields.put("reason", status.reason());
      fields.put("answerMillis", answer.took().toNanos() / 1e6);
      fields.put("ageMillis", age == null ? null : age.toMillis());
    }
    return fields;
  }
}
