package io.pekkoraft.journal.operator;

import io.pekkoraft.journal.group.ProjectionProgress;
import io.pekkoraft.journal.group.ProjectionWatch;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.ProjectionName;
import io.pekkoraft.journal.query.JournalInventory;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/** Lists the projections that have a stored offset, or that a node reports as running. */
record ProjectionList(RequestScope scope) {
  private static final int READS_AT_ONCE = 32;

  static List<FieldTree> runningIn(ActorSystem<?> system) {
    ProjectionWatch watch = ProjectionWatch.of(system);
    return watch.running().keySet().stream()
        .map(name -> describe(name, watch.progressOf(name)))
        .toList();
  }

  private static FieldTree describe(ProjectionName name, ProjectionProgress progress) {
    return named(name)
        .with("stuck", progress.isStuck())
        .with("lagMillis", progress.lag().map(Duration::toMillis))
        .with("failure", progress.failure().map(ValueText::brief))
        .with(
            "failingEvent",
            progress
                .stuckAt()
                .map(at ->
                    FieldTree.EMPTY
                        .with("persistenceId", at.persistenceId())
                        .with("number", at.number())
                        .with("offset", ValueText.ofOffset(at.offset()))));
  }

  private static FieldTree named(ProjectionName name) {
    return FieldTree.EMPTY.with("name", name.name()).with("key", name.key());
  }

  static ProjectionName nameIn(FieldTree tree) {
    return new ProjectionName(tree.text("name"), tree.text("key"));
  }

  CompletionStage<FieldTree> read() {
    return scope
        .run(
            JournalInventory.ids(
                scope.journal().clients(),
                List.of(PageQuery.Table.STATES),
                ProjectionName.PREFIX,
                "",
                Long.MAX_VALUE))
        .thenCompose(ids -> NodeSurvey.take(scope).thenApply(survey -> join(ids, survey)))
        .thenCompose(all -> scope.each(all, READS_AT_ONCE, this::withOffset))
        .thenApply(all -> FieldTree.EMPTY.with("projections", all));
  }

  private static Collection<FieldTree> join(List<String> storedIds, NodeSurvey survey) {
    Map<String, FieldTree> all = new TreeMap<>();
    storedIds.forEach(id -> all.put(id, named(ProjectionName.of(id)).with("stuck", false)));
    for (FieldTree report : survey.reports()) {
      String node = report.find("id", String.class).orElse(report.text("address"));
      report
          .trees("projections")
          .forEach(running -> all.put(nameIn(running).persistenceId(), running.with("node", node)));
    }
    return all.values();
  }

  private CompletionStage<FieldTree> withOffset(FieldTree projection) {
    return StoredOffset.read(scope, nameIn(projection))
        .thenCompose(stored ->
            stored
                .deserialize(scope)
                .exceptionally(failure -> Optional.of("unreadable"))
                .thenApply(offset ->
                    projection
                        .with("paused", stored.isPaused())
                        .with("offset", offset.map(ValueText::ofOffset))));
  }
}
