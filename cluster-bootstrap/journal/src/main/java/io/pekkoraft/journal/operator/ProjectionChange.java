package io.pekkoraft.journal.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.admin.JournalAdminException;
import io.pekkoraft.journal.group.EnvelopePosition;
import io.pekkoraft.journal.group.ProjectionWatch;
import io.pekkoraft.journal.group.RunningProjection;
import io.pekkoraft.journal.protocol.PausedOffset;
import io.pekkoraft.journal.protocol.ProjectionName;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.query.JournalInventory;
import io.pekkoraft.log.Printable;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.persistence.query.Offset;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses or resumes a projection, skips its failing event, or resets its offset. Each operation
 * writes a new revision of the stored offset, so an instance that still runs with the old revision
 * can no longer store offsets.
 *
 * <p>The node that runs the projection stops it for the change, so that the change takes effect at
 * once and no envelope is repeated. If no node runs it, the local node makes the change. A pause is
 * sent to every node that runs the projection, and succeeds only when all members of the journal
 * and all nodes of the Cluster confirm that the projection's handler is not running there. An
 * instance on any other node checks the stored offset by itself, and the pause waits that out.
 */
final class ProjectionChange {
  private static final Logger LOG = LoggerFactory.getLogger(ProjectionChange.class);

  /**
   * How long a change other than a pause waits for the projection's handler to finish its current
   * work.
   */
  private static final Duration HANDLER_TIMEOUT = Duration.ofSeconds(3);

  private final RequestScope scope;
  private final FieldTree request;
  private final OperatorJob job;
  private final ProjectionName name;
  private final ProjectionWatch watch;
  private final @Nullable RunningProjection running;

  ProjectionChange(RequestScope scope, FieldTree request) {
    this.scope = scope;
    this.request = request;
    this.job = OperatorJob.of(request);
    this.name = ProjectionList.nameIn(request);
    this.watch = ProjectionWatch.of(scope.system());
    this.running = watch.running().get(name);
  }

  CompletionStage<FieldTree> run() {
    if (request.flag("waits")) {
      return awaitHandler().thenApply(ended -> FieldTree.EMPTY);
    }
    return RequestScope.beforeChange(
            JournalInventory.requireUpgraded(scope.client(name.persistenceId())))
        .thenCompose(upgraded ->
            (running != null && job != OperatorJob.PAUSE) || request.flag("forwarded")
                ? changeHere()
                : NodeSurvey.take(scope).thenCompose(this::forward));
  }

  private CompletionStage<FieldTree> forward(NodeSurvey survey) {
    Set<String> hosts = new TreeSet<>();
    if (running != null) {
      hosts.add(scope.system().address().toString());
    }
    for (FieldTree report : survey.reports()) {
      if (report.trees("projections").stream().map(ProjectionList::nameIn).anyMatch(name::equals)) {
        hosts.add(report.text("address"));
      }
    }
    if (hosts.isEmpty()) {
      return changeHere();
    }
    return job == OperatorJob.PAUSE
        ? scope.each(hosts, 1, this::changeAt).thenCompose(all -> awaitHandlers(survey, hosts))
        : changeAt(hosts.iterator().next());
  }

  private CompletionStage<FieldTree> changeAt(String host) {
    return scope.endpoint().ask(host, request.with("forwarded", true), scope.limit().left());
  }

  private CompletionStage<FieldTree> changeHere() {
    boolean pauses = job == OperatorJob.PAUSE;
    // A handler that finishes after the change cannot store its offset, so its events are repeated.
    Duration patience = pauses ? scope.limit().left().dividedBy(2) : HANDLER_TIMEOUT;
    CompletionStage<Done> changed =
        running == null ? change() : running.whileStopped(this::change, moves(), patience);
    return changed.thenApply(done -> {
      if (pauses && running == null) {
        throw new JournalAdminException(
            storedBut()
                + "no node that answers runs it. If it runs nowhere, nothing more is needed."
                + " Otherwise its handler may still be working: stop its node, or pause it"
                + " again when the node answers.",
            true);
      }
      return FieldTree.EMPTY;
    });
  }

  /**
   * Waits until the projection's handler has stopped on every node. A handler may still be running
   * on a node where the projection's actor has already stopped.
   */
  private CompletionStage<FieldTree> awaitHandlers(NodeSurvey survey, Set<String> hosts) {
    Set<String> nodes = new TreeSet<>(hosts);
    survey.reports().forEach(report -> nodes.add(report.text("address")));
    FieldTree wait = request.with("waits", true);
    CompletionStage<Done> noticed =
        Deadlines.complete(
            scope.system(), new CompletableFuture<>(), PausedOffset.NOTICED_WITHIN, Done::done);
    return scope
        .each(nodes, nodes.size(), node -> scope.endpoint().ask(node, wait, scope.limit().left()))
        .thenCompose(all -> noticed)
        .thenCompose(all -> survey.missingClusterNodes())
        .thenApply(missing -> requireAllAnswered(survey, missing));
  }

  private FieldTree requireAllAnswered(NodeSurvey survey, List<String> missingInCluster) {
    Set<String> missing = new TreeSet<>(missingInCluster);
    missing.addAll(survey.missingMembers());
    if (!missing.isEmpty()) {
      throw new JournalAdminException(
          storedBut()
              + "an earlier instance may still be working. "
              + missing.stream().map(survey::whyMissing).collect(Collectors.joining(" "))
              + " If such a node's process has ended, nothing more is needed. Otherwise stop it, or"
              + " pause again when it answers.",
          true);
    }
    return FieldTree.EMPTY;
  }

  private String storedBut() {
    return "The pause of the projection " + name + " is stored, but ";
  }

  private CompletionStage<Void> awaitHandler() {
    return Deadlines.fail(
        scope.system(),
        watch.whenRunsEnded(name),
        scope.limit().leftWithMargin(),
        storedBut()
            + "its handler is still working. Pause it again to wait longer, or restart "
            + scope.system().address()
            + " if the handler hangs.");
  }

  private boolean moves() {
    return job == OperatorJob.SKIP || job == OperatorJob.RESET;
  }

  private CompletionStage<Done> change() {
    return RequestScope.beforeChange(StoredOffset.read(scope, name).thenCompose(this::changed))
        .thenCompose(next -> {
          scope.limit().check();
          return next.write(scope, name).thenApply(written -> next);
        })
        .thenApply(next -> {
          if (running != null && !moves()) {
            watch.progressOf(name).saved(next.revision() + 1);
          }
          LOG.info(
              "The projection {} was changed on request: {} {}",
              Printable.of(name),
              job,
              request.find("offset", Object.class).orElse(""));
          warnIfRebuiltWithoutPause(next);
          return Done.done();
        });
  }

  /** A reset without a pause is not refused, because it is harmless unless the model is emptied. */
  private void warnIfRebuiltWithoutPause(StoredOffset next) {
    if (job == OperatorJob.RESET && next.offset() == null && !next.isPaused()) {
      LOG.warn(
          "The projection {} was not paused when it was reset. If you have emptied its read model,"
              + " new events may have reached the model before the old ones. In that case, pause"
              + " it, empty the model again, reset it, and resume it.",
          Printable.of(name));
    }
  }

  private CompletionStage<StoredOffset> changed(StoredOffset stored) {
    if (running == null && stored.revision() == 0) {
      throw refusal("neither runs nor has a stored offset. Check its name and key.");
    }
    return switch (job) {
      case SKIP -> afterFailingEvent(stored).thenCompose(offset -> moved(stored, offset));
      case RESET ->
          request.find("offset", Long.class).isEmpty()
              ? completedFuture(stored.with(null))
              : checked(request.number("offset")).thenCompose(offset -> moved(stored, offset));
      default ->
          completedFuture(
              new StoredOffset(stored.revision(), job == OperatorJob.PAUSE, stored.offset()));
    };
  }

  private CompletionStage<StoredOffset> moved(StoredOffset stored, Object offset) {
    return stored
        .deserialize(scope)
        .thenCompose(old -> {
          if (old.isPresent() && (old.get() instanceof Offset) != (offset instanceof Offset)) {
            throw refusal("has offsets of its own type. Use RaftProjection.updateOffset.");
          }
          return scope.payloads().serialize(offset).thenApply(stored::with);
        });
  }

  private CompletionStage<Offset> checked(long offset) {
    return scope
        .journal()
        .clients()
        .lastStamp()
        .thenApply(last -> {
          if (offset < 0 || Stamps.passedBy(offset) > last) {
            throw refusal(
                "cannot continue from " + offset + ", which is no offset of this journal.");
          }
          return Offset.sequence(offset);
        });
  }

  private CompletionStage<Object> afterFailingEvent(StoredOffset stored) {
    EnvelopePosition at = running == null ? null : watch.progressOf(name).stuckAt().orElse(null);
    Object offset = at == null ? null : at.offset();
    if (at == null
        || offset == null
        || !ValueText.ofOffset(offset).equals(request.text("offset"))) {
      throw refusal(
          "is not stuck at the offset " + request.text("offset") + ". Look at its status again.");
    }
    if (!watch.progressOf(name).comesFrom(stored.revision())) {
      throw refusal(
          "may have been given another offset since it got stuck. Resume it, and look at its status"
              + " again.");
    }
    String id = at.persistenceId();
    if (id.isEmpty()) {
      return completedFuture(offset);
    }
    return scope
        .client(id)
        .eventsOf(id, at.number(), at.number(), 1, ReadConsistency.linearizable())
        .thenApply(page ->
            page.items().isEmpty() ? offset : afterAllParts(offset, page.items().get(0).stamp()));
  }

  /**
   * Returns the offset after the whole stored event. An event adapter may split a stored event into
   * several envelopes, and only the last of them has that offset. The skip must pass all of them.
   */
  private static Object afterAllParts(Object offset, long stamp) {
    long after = Stamps.offsetOf(stamp);
    return offset.equals(Offset.sequence(after - 1)) ? Offset.sequence(after) : offset;
  }

  private JournalAdminException refusal(String why) {
    return new JournalAdminException("The projection " + name + " " + why, false);
  }
}
