package io.pekkoraft.journal.admin;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.operator.FieldTree;
import io.pekkoraft.journal.operator.OperatorEndpoint;
import io.pekkoraft.journal.operator.OperatorJob;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;

/**
 * Inspects the replicated journal, controls its projections, and erases entities. Any node of the
 * application can do this, even a node that stores no part of the journal. Instances are immutable
 * and thread-safe.
 *
 * <pre>{@code
 * JournalAdmin.get(system).events("Cart|42", 1, 100).thenAccept(System.out::println);
 * }</pre>
 *
 * <p>The returned stages fail with a {@link JournalAdminException}, even for an invalid argument.
 * There is no access control: any process that can reach a node over Artery can use all operations.
 */
@StableApi
public final class JournalAdmin {
  private final ActorSystem<?> system;
  private final OperatorEndpoint endpoint;
  private final String process;
  private final Duration timeout;

  private JournalAdmin(ActorSystem<?> system, String process, Duration timeout) {
    this.system = system;
    this.endpoint = OperatorEndpoint.of(system);
    this.process = process;
    this.timeout = timeout;
  }

  /**
   * Returns an instance whose requests run on this node.
   *
   * @throws io.pekkoraft.cluster.OperatorException if the journal is not enabled
   */
  public static JournalAdmin get(ActorSystem<?> system) {
    return serving(JournalGroup.of(system));
  }

  /**
   * Starts serving admin requests on this node, and returns an instance that sends its requests to
   * this node.
   */
  @InternalApi
  public static JournalAdmin serving(JournalGroup journal) {
    ActorSystem<?> system = journal.here().system();
    OperatorEndpoint.of(system).answerFor(journal);
    return at(system, system.address().toString());
  }

  /**
   * Returns an instance whose requests run on another node. This actor system needs only remoting
   * and {@code pekko-raft-application.conf}.
   *
   * @param process the node's Artery address, such as {@code pekko://shop@10.0.0.1:2551}
   */
  public static JournalAdmin at(ActorSystem<?> system, String process) {
    return new JournalAdmin(
        system, Objects.requireNonNull(process, "process"), Duration.ofSeconds(30));
  }

  /** Returns a copy with the given request timeout. The default is 30 seconds. */
  public JournalAdmin withTimeout(Duration other) {
    return new JournalAdmin(system, process, Objects.requireNonNull(other, "timeout"));
  }

  /**
   * Lists the ids that have events, snapshots or a durable state.
   *
   * @param prefix the prefix of the ids, such as {@code "Cart|"}; empty for all ids
   * @param after {@link IdPage#next} of the previous page; empty for the first page
   * @param limit the maximum number of ids on the page, from 1 to 1,000
   */
  public CompletionStage<IdPage> ids(String prefix, String after, int limit) {
    return ask(
        OperatorJob.IDS.request().with("prefix", prefix).with("after", after).with("limit", limit),
        IdPage::new);
  }

  /**
   * Reads an entity's events, oldest first. The limit must be from 1 to 1,000. A running entity is
   * not disturbed.
   */
  public CompletionStage<ItemPage> events(String persistenceId, long fromSequenceNr, int limit) {
    return ask(
        OperatorJob.EVENTS
            .request()
            .with("id", persistenceId)
            .with("from", fromSequenceNr)
            .with("limit", limit),
        ItemPage::new);
  }

  /** Reads an entity's snapshots, newest first. The limit must be from 1 to 1,000. */
  public CompletionStage<ItemPage> snapshots(String persistenceId, long maxSequenceNr, int limit) {
    return ask(
        OperatorJob.SNAPSHOTS
            .request()
            .with("id", persistenceId)
            .with("from", maxSequenceNr)
            .with("limit", limit),
        ItemPage::new);
  }

  /** Reads the durable state of an entity. An event-sourced entity has none. */
  public CompletionStage<Optional<StoredItem>> state(String persistenceId) {
    return ask(
        OperatorJob.STATE.request().with("id", persistenceId),
        answer -> new ItemPage(answer).items().stream().findFirst());
  }

  /**
   * Measures how much data each entity type has stored, and returns the largest type first. This
   * reads the whole journal, so allow enough time. Types beyond the first 1,000 are added up under
   * the name {@code |other}.
   */
  public CompletionStage<List<TypeSize>> sizes() {
    return ask(
        OperatorJob.SIZES.request(),
        answer -> answer.trees("types").stream().map(TypeSize::new).toList());
  }

  /** Asks all nodes about their partitions, disks and backups. This needs no leader. */
  public CompletionStage<JournalStorage> storage() {
    return ask(OperatorJob.STORAGE.request(), JournalStorage::new);
  }

  /**
   * Returns the offset of the last event with the given tag as a {@code Sequence}, or {@code
   * NoOffset} if there is no such event. A projection of that tag, whether it is a {@code
   * RaftProjection} or one of Pekko's own, has caught up when it has stored this offset or a higher
   * one. A query that starts at this offset gets all events that are written afterwards.
   */
  public CompletionStage<Offset> endOfTag(String tag) {
    return ask(OperatorJob.END.request().with("tag", tag), JournalAdmin::offsetIn);
  }

  /** Like {@link #endOfTag}, but for an entity type's events in an inclusive range of slices. */
  public CompletionStage<Offset> endOfSlices(String entityType, int minSlice, int maxSlice) {
    return ask(
        OperatorJob.END
            .request()
            .with("type", entityType)
            .with("min", minSlice)
            .with("max", maxSlice),
        JournalAdmin::offsetIn);
  }

  private static Offset offsetIn(FieldTree answer) {
    return answer.number("offset") == 0
        ? Offset.noOffset()
        : Offset.sequence(answer.number("offset"));
  }

  /** Describes each {@code RaftProjection} of the application, on whichever node it runs. */
  public CompletionStage<List<ProjectionStatus>> projections() {
    return ask(
        OperatorJob.PROJECTIONS.request(),
        answer -> answer.trees("projections").stream().map(ProjectionStatus::new).toList());
  }

  /**
   * Pauses a projection until it is resumed, even if it restarts or moves. The stage succeeds when
   * the projection's handler has stopped.
   *
   * <p>The stage fails if the handler is still working at the timeout, if a node does not answer,
   * or if the projection is not running on any node. The pause is stored even in those cases. The
   * call can be repeated.
   */
  public CompletionStage<Done> pause(String name, String key) {
    return control(OperatorJob.PAUSE.request(), name, key);
  }

  /** Ends a pause. A projection that waits after a failure tries again at once. */
  public CompletionStage<Done> resume(String name, String key) {
    return control(OperatorJob.RESUME.request(), name, key);
  }

  /**
   * Lets a projection continue after the event at which it is stuck.
   *
   * @param offset the {@link FailingEvent#offset}. The call fails unless the projection is stuck
   *     there, so repeating the call cannot skip a second event
   */
  public CompletionStage<Done> skip(String name, String key, String offset) {
    return control(OperatorJob.SKIP.request().with("offset", offset), name, key);
  }

  /**
   * Changes a projection's offset, so that it continues after the given one. A paused projection
   * stays paused.
   *
   * @param offset {@code NoOffset} for the beginning, or a {@code Sequence} of this journal
   */
  public CompletionStage<Done> reset(String name, String key, Offset offset) {
    if (offset instanceof Sequence sequence) {
      return control(OperatorJob.RESET.request().with("offset", sequence.value()), name, key);
    }
    return offset.equals(Offset.noOffset())
        ? control(OperatorJob.RESET.request(), name, key)
        : failedFuture(
            new JournalAdminException(
                "Use RaftProjection.updateOffset for an offset such as " + offset + ".", false));
  }

  private CompletionStage<Done> control(FieldTree request, String name, String key) {
    return ask(request.with("name", name).with("key", key), answer -> Done.done());
  }

  /**
   * Deletes the events, snapshots and durable states of up to 1,000 ids, and waits until their
   * bytes have left the stores and logs of all members. Sharded entities whose persistence id is
   * {@code type|id} are stopped automatically. Stop any other entities yourself before the call.
   * Erasing also works when the journal is full, and can be repeated.
   *
   * @param wait the timeout for this call. Each member rewrites the whole store of each affected
   *     partition, so allow enough time, and pass many ids at once
   * @return a stage that completes once the data is deleted. Check {@link Erasure#isComplete} and
   *     {@link Erasure#unknownIds}
   */
  public CompletionStage<Erasure> erase(List<String> persistenceIds, Duration wait) {
    return withTimeout(wait)
        .ask(OperatorJob.ERASE.request().with("ids", persistenceIds), Erasure::new);
  }

  private <T> CompletionStage<T> ask(FieldTree request, Function<FieldTree, T> result) {
    return Completions.of(system)
        .handOver(endpoint.ask(process, request, timeout).thenApply(result));
  }
}
