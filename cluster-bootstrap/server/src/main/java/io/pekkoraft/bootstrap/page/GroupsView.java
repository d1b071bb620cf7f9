package io.pekkoraft.bootstrap.page;

import io.pekkoraft.admin.health.HealthVerdict;
import io.pekkoraft.admin.health.ServerFacts;
import io.pekkoraft.admin.health.Surveyor;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.SystemGroup;
import io.pekkoraft.cluster.SystemServices;
import io.pekkoraft.cluster.config.ProductVersion;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.observe.GroupsSummary;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Gathers the data that the status page shows, as maps that are sent as JSON. */
final class GroupsView {
  private static final HealthVerdict UNREACHABLE =
      new HealthVerdict(
          HealthVerdict.Level.FAILING, "No leader: writes fail", "No member answers this process.");

  private final ActorSystem<?> system;
  private final Supplier<List<String>> names;
  private Map<String, Surveyor> surveyors = Map.of();
  private final @Nullable Supplier<ServerFacts> server;

  /**
   * @param server the server's statistics, or null if an application serves the page
   */
  GroupsView(
      ActorSystem<?> system, Supplier<List<String>> names, @Nullable Supplier<ServerFacts> server) {
    this.system = system;
    this.server = server;
    this.names = names;
  }

  ActorSystem<?> system() {
    return system;
  }

  /** Returns the names of the page's groups that are partitions of the replicated journal. */
  List<String> partitions() {
    return SystemServices.of(system).stream()
        .flatMap(service -> service.systemGroups().stream())
        .filter(SystemGroup::isPartition)
        .map(SystemGroup::name)
        .filter(names.get()::contains)
        .toList();
  }

  /**
   * Returns a {@link Surveyor}, which checks a group's health, for each of the page's groups.
   * Existing surveyors are reused.
   */
  private synchronized Map<String, Surveyor> presentGroups() {
    Map<String, Surveyor> present = new LinkedHashMap<>();
    names
        .get()
        .forEach(name -> present.put(name, surveyors.getOrDefault(name, new Surveyor(system))));
    surveyors = present;
    return present;
  }

  private record Group(String name, HealthVerdict verdict, Map<String, Object> fields) {}

  /**
   * Returns the page's data. If there are many groups, only one is surveyed in full: the chosen
   * group, or else the least healthy one. Each other group is summarized from the status of its
   * member in this process, if it has one.
   */
  CompletionStage<Map<String, Object>> look(String chosen) {
    Map<String, Surveyor> groups = presentGroups();
    if (groups.size() <= GroupNames.FEW) {
      return lookAt(groups);
    }
    List<CompletableFuture<GroupsSummary.Row>> rows =
        groups.entrySet().stream()
            .map(group -> row(group.getKey(), group.getValue()).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(rows.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> new GroupsSummary(rows.stream().map(CompletableFuture::join).toList()))
        .thenCompose(summary -> {
          String shown = groups.containsKey(chosen) ? chosen : summary.groups().get(0).name();
          return lookAt(Map.of(shown, Objects.requireNonNull(groups.get(shown))))
              .thenApply(page -> withSummary(page, summary));
        });
  }

  private CompletionStage<GroupsSummary.Row> row(String name, Surveyor surveyor) {
    return PekkoRaft.get(system)
        .group(name)
        .map(member -> member.status().thenApply(GroupsSummary.Row::of))
        .orElseGet(() -> look(name, surveyor, null).thenApply(GroupsView::rowWithoutMember));
  }

  private static GroupsSummary.Row rowWithoutMember(Group group) {
    GroupsSummary.Condition condition =
        switch (group.verdict().level()) {
          case HEALTHY -> GroupsSummary.Condition.HEALTHY;
          case DEGRADED -> GroupsSummary.Condition.DEGRADED;
          case FAILING -> GroupsSummary.Condition.STOPPED;
        };
    String problem = condition == GroupsSummary.Condition.HEALTHY ? "" : group.verdict().detail();
    return new GroupsSummary.Row(group.name(), condition, "", problem);
  }

  private Map<String, Object> withSummary(Map<String, Object> page, GroupsSummary summary) {
    List<GroupsSummary.Row> troubled = summary.troubled();
    List<String> partitions = partitions();
    page.put(
        "summary",
        Map.of(
            "headline",
            summary.headline(),
            "leaders",
            summary.leaders(),
            "partitions",
            summary.groups().stream()
                .filter(row -> partitions.contains(row.name()))
                .map(GroupsSummary.Row::fields)
                .toList(),
            "troubled",
            troubled.stream().limit(GroupNames.FEW).map(GroupsSummary.Row::fields).toList(),
            "moreTroubled",
            Math.max(0, troubled.size() - GroupNames.FEW)));
    return page;
  }

  private CompletionStage<Map<String, Object>> lookAt(Map<String, Surveyor> groups) {
    ServerFacts facts = server == null ? null : server.get();
    List<CompletableFuture<Group>> all =
        groups.entrySet().stream()
            .map(group -> look(group.getKey(), group.getValue(), facts).toCompletableFuture())
            .toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> page(all.stream().map(CompletableFuture::join).toList(), facts));
  }

  private CompletionStage<Group> look(String name, Surveyor surveyor, @Nullable ServerFacts facts) {
    Optional<Supplier<CompletionStage<Explanation>>> distant =
        SystemServices.of(system).stream()
            .flatMap(service -> service.remoteExplanation(name).stream())
            .findFirst();
    if (distant.isPresent()) {
      return surveyor
          .surveyFrom(distant.get())
          .thenApply(survey -> new Group(name, survey.verdict(), GroupFields.of(survey, Map.of())))
          .exceptionally(silent -> withoutMembers(name, "no member answers", UNREACHABLE));
    }
    return PekkoRaft.get(system)
        .group(name)
        .map(surveyor::survey)
        .map(asked ->
            asked.thenApply(survey ->
                new Group(
                    name,
                    survey.verdict(),
                    GroupFields.of(survey, facts == null ? Map.of() : facts.httpAddresses()))))
        .orElseGet(() -> CompletableFuture.completedFuture(notStarted(name)));
  }

  private static Group notStarted(String name) {
    return withoutMembers(name, "it is not started in this process", HealthVerdict.NOT_STARTED);
  }

  private static Group withoutMembers(String name, String reason, HealthVerdict verdict) {
    return new Group(
        name, verdict, Map.of("name", name, "reason", reason, "verdict", verdict.fields()));
  }

  private Map<String, Object> page(List<Group> all, @Nullable ServerFacts facts) {
    Map<String, Object> page = new HashMap<>();
    page.put("version", ProductVersion.get());
    page.put("partitions", partitions());
    page.put("cluster", system.settings().config().getString("pekko-raft.node.cluster"));
    page.put("groups", all.stream().map(Group::fields).toList());
    all.stream()
        .max(Comparator.comparing(group -> group.verdict().level()))
        .ifPresent(worst -> page.put("worst", worst.name()));
    if (facts != null) {
      page.put(
          "server",
          Map.of(
              "keys", facts.keys(),
              "bytes", facts.bytes(),
              "writes", facts.writes(),
              "writeMillis", facts.writeMillis()));
    }
    return page;
  }
}
