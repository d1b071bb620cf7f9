package io.pekkoraft.journal.operator;

import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.group.ShardedEntities;
import java.util.HashSet;
import java.util.concurrent.CompletionStage;

/** Hands each admin request to the class that carries it out. */
final class OperatorRequests {
  private final JournalGroup journal;
  private final OperatorEndpoint endpoint;
  private final LocalReport reports;

  OperatorRequests(JournalGroup journal, OperatorEndpoint endpoint) {
    this.journal = journal;
    this.endpoint = endpoint;
    this.reports = new LocalReport(journal);
  }

  CompletionStage<FieldTree> answer(FieldTree request, TimeLimit limit) {
    limit.check();
    RequestScope scope = new RequestScope(journal, endpoint, limit);
    return switch (OperatorJob.of(request)) {
      case IDS -> new EntityReads(scope, request).ids();
      case EVENTS -> new EntityReads(scope, request).events();
      case SNAPSHOTS -> new EntityReads(scope, request).snapshots();
      case STATE -> new EntityReads(scope, request).state();
      case END -> new EntityReads(scope, request).end();
      case SIZES -> TypeSizes.measure(scope);
      case STORAGE -> NodeSurvey.take(scope).thenApply(NodeSurvey::storage);
      case PROJECTIONS -> new ProjectionList(scope).read();
      case PAUSE, RESUME, SKIP, RESET -> new ProjectionChange(scope, request).run();
      case ERASE -> new EraseRun(scope, request.texts("ids")).run();
      case REPORT -> reports.report();
      case STOP_ENTITIES ->
          ShardedEntities.stop(
                  scope.system(),
                  new HashSet<>(request.texts("ids"))::contains,
                  limit.leftWithMargin())
              .thenApply(stopped -> FieldTree.EMPTY.with("stopped", stopped));
      case PURGE_STORES -> new NodePurge(scope, request.texts("groups")).stores();
      case PURGE_LOG -> new NodePurge(scope, request.texts("groups")).log();
    };
  }
}
