package io.pekkoraft.journal.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.journal.admin.JournalAdminException;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.journal.protocol.ProjectionName;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.query.JournalInventory;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Erases the data of some persistence ids. No progress is stored, so an erasure that has not
 * finished is simply repeated.
 *
 * <ol>
 *   <li>A client with a fresh boot id takes ownership of each id, so that the journal refuses the
 *       writes of a running entity. The client then deletes the id's data. The highest sequence
 *       number remains, so that a delayed write cannot store the id's first events again.
 *   <li>Each Cluster node stops the entities with those ids. This comes after the deletion, because
 *       otherwise they could restart and recover the old state.
 *   <li>Each storage node applies the deletions, and rewrites its stores and snapshot files.
 *   <li>No member needs the older log entries now, so each node drops them and rewrites its log.
 *   <li>A final check verifies that no partition has moved and no id was written meanwhile.
 * </ol>
 */
final class EraseRun {
  private static final Logger LOG = LoggerFactory.getLogger(EraseRun.class);
  private static final int MAX_IDS = 1000;
  private static final int PARALLELISM = 32;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  /**
   * What the journal stores for a persistence id. The first three flags stay true after a deletion,
   * because sequence numbers and revisions remain.
   */
  private record Traces(
      boolean hadEvents, boolean hadSnapshots, boolean hasRevision, boolean hasData) {}

  private final RequestScope scope;
  private final List<String> ids;
  private final List<String> groups;
  private final Set<String> unknown = new ConcurrentSkipListSet<>();
  private final Set<String> stopped = new ConcurrentSkipListSet<>();
  private final Set<String> cleaned = new ConcurrentSkipListSet<>();
  private final Set<String> unfinished = new ConcurrentSkipListSet<>();

  EraseRun(RequestScope outer, List<String> ids) {
    if (ids.isEmpty() || ids.size() > MAX_IDS) {
      throw new IllegalArgumentException("Name from 1 to " + MAX_IDS + " ids.");
    }
    if (ids.stream().anyMatch(id -> id.startsWith(ProjectionName.PREFIX))) {
      throw new IllegalArgumentException(
          "The offset of a projection cannot be erased. Reset the projection.");
    }
    this.scope =
        new RequestScope(
            outer.journal(),
            outer.endpoint(),
            TimeLimit.in(outer.system(), outer.limit().leftWithMargin()));
    this.ids = ids.stream().distinct().toList();
    Partitioning partitioning = outer.journal().settings().partitioning();
    this.groups =
        ids.stream().map(partitioning::ofId).distinct().sorted().map(partitioning::group).toList();
  }

  CompletionStage<FieldTree> run() {
    return RequestScope.beforeChange(
            scope.each(
                ids,
                PARALLELISM,
                id ->
                    JournalInventory.requireUpgraded(scope.client(id))
                        .thenCompose(upgraded -> traces(id))))
        .thenCompose(this::deleteAll)
        .thenCompose(deleted ->
            scope
                .limit()
                .bound(removeCopies())
                .handle((done, failure) -> {
                  if (failure != null) {
                    unfinished.add(OperatorEndpoint.describe(failure));
                  }
                  return result();
                }));
  }

  private CompletionStage<Traces> traces(String id) {
    JournalClient client = scope.client(id);
    return client
        .eventsOf(id, 1, Long.MAX_VALUE, 1, ReadConsistency.linearizable())
        .thenCompose(events ->
            client
                .read(new PageQuery.SnapshotTraces(id), FieldInput::getFlag)
                .thenCombine(
                    client.getState(id),
                    (snapshots, state) -> {
                      boolean hasSnapshot = snapshots.items().contains(true);
                      return new Traces(
                          events.last() > 0,
                          !snapshots.items().isEmpty(),
                          state.isPresent(),
                          !events.items().isEmpty()
                              || hasSnapshot
                              || state.map(EntityState::value).isPresent());
                    }));
  }

  private CompletionStage<List<Done>> deleteAll(List<Traces> found) {
    LOG.info("Erasing {} ids in {} on request", ids.size(), groups);
    JournalClients clients = scope.journal().separateClients();
    return scope
        .each(ids, PARALLELISM, id -> delete(clients.of(id), id, found.get(ids.indexOf(id))))
        .whenComplete((done, failure) -> clients.close())
        .exceptionallyCompose(failure ->
            failedFuture(
                new JournalAdminException(
                    OperatorEndpoint.describe(failure)
                        + " Some data may be deleted already. Keep the entities stopped, and"
                        + " erase them again.",
                    true)));
  }

  private CompletionStage<Done> delete(JournalClient client, String id, Traces traces) {
    CompletionStage<?> deleted = completedFuture(Done.done());
    if (traces.hadEvents()) {
      deleted = deleteAsOwner(client, id);
    } else if (traces.hadSnapshots()) {
      // Take ownership of the id only if needed. An entity takes ownership when it recovers its
      // events from this journal. If it keeps its events in another journal, it could never take
      // the ownership back.
      deleted =
          client
              .deleteSnapshots(id, SnapshotCriteria.ALL)
              .exceptionallyCompose(
                  failure -> isFenced(failure) ? deleteAsOwner(client, id) : failedFuture(failure));
    } else if (!traces.hasRevision()) {
      unknown.add(id);
    }
    return (traces.hasRevision() ? deleted.thenCompose(done -> client.deleteState(id, 0)) : deleted)
        .thenApply(done -> Done.done());
  }

  /**
   * Deletes the events first, because replaying them without their snapshot could give a wrong
   * state.
   */
  private static CompletionStage<Void> deleteAsOwner(JournalClient client, String id) {
    return client
        .open(id)
        .thenCompose(highest -> client.deleteTo(id, highest))
        .thenCompose(done -> client.deleteSnapshots(id, SnapshotCriteria.ALL));
  }

  private static boolean isFenced(Throwable failure) {
    return Completions.cause(failure) instanceof JournalRequestException refused
        && refused.reason() == JournalRequestException.Reason.FENCED;
  }

  private CompletionStage<?> removeCopies() {
    return NodeSurvey.take(scope)
        .thenCompose(before ->
            stopEntities(before)
                .thenCompose(done -> askHolders(before, OperatorJob.PURGE_STORES))
                .thenCompose(purged -> purgeLogs(before, purged))
                .thenCompose(done -> NodeSurvey.take(scope))
                .thenAccept(after -> noteMoves(before, after)))
        .thenCompose(done ->
            scope.each(
                ids,
                PARALLELISM,
                id ->
                    traces(id)
                        .thenApply(now ->
                            now.hasData()
                                && unfinished.add(
                                    "'"
                                        + id
                                        + "' was written again. Stop whatever sends"
                                        + " commands to this entity."))));
  }

  /**
   * Stops the entities on all Cluster nodes, and notes each node that has sent no report. Storage
   * nodes without a report are noted by {@link #askHolders} instead.
   */
  private CompletionStage<Void> stopEntities(NodeSurvey survey) {
    // Merge the lists of Cluster nodes from all reports, because the nodes' views may differ.
    Set<String> nodes = new TreeSet<>();
    survey.reports().forEach(report -> nodes.addAll(report.texts("cluster")));
    nodes.retainAll(survey.reports().stream().map(report -> report.text("address")).toList());
    return scope
        .each(nodes, PARALLELISM, node -> stopEntitiesAt(survey, node))
        .thenCompose(done -> survey.missingClusterNodes())
        .thenAccept(missing ->
            missing.stream()
                .filter(node -> !survey.allHolders().contains(node))
                .forEach(node ->
                    unfinished.add(
                        survey.whyMissing(node)
                            + " It may still run the entities. Restart it, or let the"
                            + " Cluster remove it.")));
  }

  private CompletionStage<Boolean> stopEntitiesAt(NodeSurvey survey, String node) {
    List<String> deleted = ids.stream().filter(id -> !unknown.contains(id)).toList();
    Duration timeout = Collections.min(List.of(STOP_TIMEOUT, scope.limit().leftWithMargin()));
    return scope
        .endpoint()
        .ask(node, OperatorJob.STOP_ENTITIES.request().with("ids", deleted), timeout)
        .handle((answer, failure) ->
            failure == null
                ? stopped.addAll(answer.texts("stopped"))
                : unfinished.add(
                    "Node %s has not stopped the entities: %s"
                        .formatted(survey.nameOf(node), OperatorEndpoint.describe(failure))));
  }

  private CompletionStage<Void> purgeLogs(NodeSurvey survey, List<String> purged) {
    if (!groups.stream().map(survey::holders).allMatch(purged::containsAll)) {
      unfinished.add(
          "The logs of all members keep the data until each member has rewritten its store.");
      return CompletableFuture.allOf();
    }
    return askHolders(survey, OperatorJob.PURGE_LOG).thenAccept(cleaned::addAll);
  }

  /** Sends the job to all storage nodes, and returns those that have done it. */
  private CompletionStage<List<String>> askHolders(NodeSurvey survey, OperatorJob job) {
    return scope
        .each(survey.allHolders(), PARALLELISM, node -> ask(survey, node, job))
        .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
  }

  private CompletionStage<Optional<String>> ask(NodeSurvey survey, String node, OperatorJob job) {
    FieldTree report = survey.storageNodes().get(node);
    if (report == null) {
      unfinished.add(survey.whyMissing(node) + " Start it, or remove it and destroy its disk.");
      return completedFuture(Optional.empty());
    }
    return scope
        .endpoint()
        .ask(
            report.text("address"),
            job.request().with("groups", groups),
            scope.limit().leftWithMargin())
        .handle((answer, failure) -> {
          if (failure != null) {
            unfinished.add(
                "Node %s has not rewritten its %s: %s"
                    .formatted(
                        node,
                        job == OperatorJob.PURGE_LOG ? "log" : "store",
                        OperatorEndpoint.describe(failure)));
            return Optional.empty();
          }
          answer.texts("leftovers").forEach(text -> unfinished.add("Node " + node + ": " + text));
          return Optional.of(node);
        });
  }

  private void noteMoves(NodeSurvey before, NodeSurvey after) {
    for (String group : groups) {
      if (before.holders(group).isEmpty() || !before.holders(group).equals(after.holders(group))) {
        unfinished.add(
            "The members of " + group + " have changed meanwhile, or have not answered.");
      }
    }
  }

  private FieldTree result() {
    List<String> open = List.copyOf(unfinished);
    // The ids are left out, because they can be personal data.
    LOG.info(
        "The erasure of {} ids in {} is {}",
        ids.size(),
        groups,
        open.isEmpty() ? "complete" : "incomplete");
    String running =
        scope.journal().settings().client().fenceByRecovery()
            ? "until it stops. Its next write fails."
            : "until it stops. It can store that state again, because fence-by-recovery is off.";
    return FieldTree.EMPTY
        .with("complete", open.isEmpty())
        .with("unfinished", open)
        .with("unknownIds", unknown)
        .with("cleanedNodes", cleaned)
        .with("stoppedEntities", stopped)
        .with(
            "remains",
            List.of(
                "The id itself, with its last sequence number or revision, and the tag of a durable"
                    + " state.",
                "Tags of events, in RocksDB's index of its files.",
                "Earlier backups and exports, and the disks of removed nodes. Erase the id again"
                    + " after a restore.",
                "What projections have copied into read models.",
                "The state in the memory of an entity that is not sharded, or whose persistence id"
                    + " is not TYPE|ID, "
                    + running));
  }
}
