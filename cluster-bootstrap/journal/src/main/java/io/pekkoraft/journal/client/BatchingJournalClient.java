package io.pekkoraft.journal.client;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.EpochRoute;
import io.pekkoraft.journal.client.PendingChange.Kind;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.PartitionCondition;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.StampedId;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.protocol.Topic;
import io.pekkoraft.time.TimeAndChance;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The {@link JournalClient} of a group that is reached through a member or a remote client. */
public final class BatchingJournalClient implements JournalClient {
  /** The maximum size of a snapshot part. Other writes can be sent between the parts. */
  private static final int PART_BYTES = 256 << 10;

  /** An upper bound on the size of an operation, excluding its id and its payload. */
  private static final int OPERATION_BYTES = 40;

  private static final long ASK_HIGHEST = Long.MAX_VALUE;

  private final JournalClientSettings settings;
  private final GroupLink link;
  private final ChangeSender sender;
  private final PageReader reader;
  private final TopicWatch news;
  private final CloseSender closes;

  /**
   * Creates a client, which sends nothing until it is used.
   *
   * @param group the route to the partition's group
   */
  public BatchingJournalClient(
      ActorSystem<?> system, EpochRoute group, JournalClientSettings settings) {
    this(system, group, settings, new SeenClock(1));
  }

  BatchingJournalClient(
      ActorSystem<?> system, EpochRoute group, JournalClientSettings settings, SeenClock seen) {
    TimeAndChance time = TimeAndChance.of(system);
    this.settings = settings;
    this.link = new GroupLink(group, time, ClientScheduler.of(system), settings.timeout(), seen);
    this.sender = new ChangeSender(link, settings, time.newBootId());
    this.reader = new PageReader(link);
    // The TopicWatch waits for new writes with reads that time out regularly in an idle journal.
    // The watch gets its own reader, so that failures() does not count those timeouts.
    this.news = new TopicWatch(link, new PageReader(link));
    this.closes = new CloseSender(link, sender);
  }

  @Override
  public CompletionStage<Long> open(String id, Executor afterBurst) {
    if (!settings.fenceByRecovery()) {
      return link.handOver(sender.afterChanges(Kind.EVENTS, id))
          .thenCompose(ended -> eventsOf(id, 1, 0, 0, ReadConsistency.linearizable()))
          .thenApply(page -> known(Kind.EVENTS, id, page).last());
    }
    ChangeSender.Steps open =
        (count, newCount) -> new JournalOperation.Open(id, Math.max(count, newCount));
    return sender.submitInBurst(id, false, open, afterBurst);
  }

  @Override
  public CompletionStage<Void> write(
      String id, long follows, List<EntityEvent> events, Executor afterBurst) {
    boolean asOwner = settings.fenceByRecovery();
    ChangeSender.Steps append =
        (count, none) -> new JournalOperation.Append(id, count, asOwner, follows, events);
    boolean isSuccessor = !asOwner && follows != 0;
    return sender.submitInBurst(id, isSuccessor, append, afterBurst).thenAccept(value -> {});
  }

  @Override
  public int maxWriteBytes() {
    return sender.maxOperationBytes() - OPERATION_BYTES - 3 * JournalLimits.NAME_LENGTH;
  }

  @Override
  public int maxEncodedWriteBytes() {
    return sender.maxAppendBytes() - OPERATION_BYTES - 3 * JournalLimits.NAME_LENGTH;
  }

  @Override
  public CompletionStage<Void> deleteTo(String id, long sequenceNr) {
    boolean asOwner = settings.fenceByRecovery();
    // The first step only reads the highest sequence number, and the later steps delete no further
    // than that number. Otherwise a delayed duplicate of the deletion could delete newer events.
    return change(
        Kind.DELETION,
        id,
        ASK_HIGHEST,
        (count, highest) ->
            new JournalOperation.DeleteEvents(
                id, asOwner, highest == ASK_HIGHEST ? highest : Math.min(highest, sequenceNr)));
  }

  @Override
  public CompletionStage<JournalPage<StampedEvent>> eventsOf(
      String id, long from, long to, int max, ReadConsistency consistency) {
    return reader.read(
        () -> new PageQuery.EventsOf(id, from, to, max),
        consistency,
        in -> seen(StampedEvent.read(in)));
  }

  @Override
  public CompletionStage<Void> saveSnapshot(String id, EntitySnapshot snapshot) {
    byte[] content = snapshot.content();
    long sequenceNr = snapshot.sequenceNr();
    long timestamp = snapshot.timestamp();
    int room = sender.maxOperationBytes() - OPERATION_BYTES - 3 * id.length();
    int partBytes = Math.max(1, Math.min(PART_BYTES, room));
    int last = (content.length - 1) / partBytes;
    if (last >= JournalLimits.SNAPSHOT_PARTS) {
      return CompletableFuture.failedFuture(
          new JournalRequestException(
              JournalRequestException.Reason.TOO_LARGE,
              false,
              "The snapshot of '%s' has too many parts of %d bytes. Raise max-command-bytes."
                  .formatted(id, partBytes)));
    }
    ChangeSender.Steps parts =
        (count, next) -> {
          int part = (int) Math.min(next, last);
          int from = part * partBytes;
          int to = from + Math.min(partBytes, content.length - from);
          byte[] bytes = Arrays.copyOfRange(content, from, to);
          return part < last
              ? new JournalOperation.AddPart(id, count, part, bytes)
              : new JournalOperation.SaveSnapshot(id, count, sequenceNr, timestamp, part, bytes);
        };
    endOwnership(id);
    return sender.submit(Kind.SNAPSHOTS, id, 0, content.length, parts).thenAccept(value -> {});
  }

  @Override
  public CompletionStage<Optional<FoundSnapshot>> loadSnapshot(
      String id, SnapshotCriteria criteria) {
    return sender
        .afterChanges(Kind.SNAPSHOTS, id)
        .thenCompose(ended -> new SnapshotLoad(link, reader, id, criteria).start());
  }

  @Override
  public CompletionStage<Void> deleteSnapshots(String id, SnapshotCriteria criteria) {
    endOwnership(id);
    return change(
        Kind.SNAPSHOTS,
        id,
        criteria.maxSequenceNr(),
        (count, max) ->
            new JournalOperation.DeleteSnapshots(id, count, criteria.withMaxSequenceNr(max)));
  }

  /**
   * Clears the id's owner if {@code fence-by-recovery} is off. The owner is the process that last
   * opened the id while the setting was on, and snapshot changes from any other process would be
   * rejected. Snapshot operations have no flag to ignore the owner. So this method first sends a
   * {@code DeleteEvents} that deletes nothing but clears the owner.
   */
  private void endOwnership(String id) {
    if (!settings.fenceByRecovery()) {
      var unused =
          change(
              Kind.SNAPSHOTS,
              id,
              0,
              (count, none) -> new JournalOperation.DeleteEvents(id, false, 0));
    }
  }

  @Override
  public CompletionStage<Optional<EntityState>> getState(String id) {
    return sender
        .afterChanges(Kind.STATE, id)
        .thenCompose(ended ->
            reader.read(
                () -> new PageQuery.StateOf(id),
                ReadConsistency.linearizable(),
                in -> seen(EntityState.read(in))))
        .thenApply(page -> known(Kind.STATE, id, page).items().stream().findFirst());
  }

  @Override
  public CompletionStage<Void> upsertState(
      String id, long revision, SerializedValue value, String tag) {
    return putState(id, revision, Objects.requireNonNull(value, "value"), tag);
  }

  @Override
  public CompletionStage<Void> deleteState(String id, long revision) {
    return putState(id, revision, null, "");
  }

  private CompletionStage<Void> putState(
      String id, long revision, @Nullable SerializedValue value, String tag) {
    long now = link.timeOfDayMicros() / 1000;
    ChangeSender.Steps put =
        (count, next) -> new JournalOperation.PutState(id, count, next, value, tag, now);
    return revision <= 1
        ? change(Kind.STATE, id, revision, put)
        : sender.submitSuccessor(Kind.STATE, id, revision, put).thenAccept(stored -> {});
  }

  /**
   * Records that this process has read the id in the current epoch, unless the page comes from
   * another epoch. After a change of epoch, some writes fail until the id has been read again; see
   * {@link ChangeSender#submitSuccessor}.
   */
  private <T> JournalPage<T> known(Kind kind, String id, JournalPage<T> page) {
    GroupEpoch present = link.epoch();
    if (page.epoch() == present.number()) {
      present.know(new PendingChange.Lane(kind, id));
    }
    return page;
  }

  private StampedEvent seen(StampedEvent event) {
    link.seen().saw(Stamps.micros(event.stamp()));
    return event;
  }

  private EntityState seen(EntityState state) {
    link.seen().saw(Stamps.micros(state.stamp()));
    return state;
  }

  private CompletionStage<Void> change(Kind kind, String id, long first, ChangeSender.Steps steps) {
    return sender.submit(kind, id, first, 0, steps).thenAccept(value -> {});
  }

  @Override
  public CompletionStage<JournalPage<StampedEvent>> events(
      StampSelection selection, long after, long upTo, int max, ReadConsistency consistency) {
    return reader.read(
        () -> new PageQuery.EventsAfter(selection, new PageQuery.Window(after, upTo, max)),
        consistency,
        in -> seen(StampedEvent.read(in)));
  }

  @Override
  public CompletionStage<JournalPage<StampedId>> persistenceIds(
      long after, long upTo, int max, ReadConsistency consistency) {
    return reader.read(
        () -> new PageQuery.IdsAfter(new PageQuery.Window(after, upTo, max)),
        consistency,
        StampedId::read);
  }

  @Override
  public CompletionStage<JournalPage<EntityState>> stateChanges(
      StampSelection selection, long after, long upTo, int max, ReadConsistency consistency) {
    return reader.read(
        () -> new PageQuery.StatesAfter(selection, new PageQuery.Window(after, upTo, max)),
        consistency,
        in -> seen(EntityState.read(in)));
  }

  @Override
  public long epoch() {
    return link.epoch().number();
  }

  @Override
  public void onEpochEnd(Runnable listener) {
    link.onEpochEnd(listener);
  }

  @Override
  public ReadConsistency seenSoFar() {
    return ReadConsistency.notBefore(link.epoch().seenIndex());
  }

  @Override
  public CompletableFuture<Void> awaitWrite(Topic topic, long index, long epoch) {
    return news.await(topic, index, epoch);
  }

  @Override
  public CompletableFuture<Void> advanceClockPast(long stamp) {
    return closes.close(Stamps.micros(stamp));
  }

  @Override
  public CompletionStage<Void> migrate(MigrationOperation operation) {
    Kind kind = operation instanceof MigrationOperation.ChangeLock ? Kind.LOCK : Kind.EVENTS;
    return change(kind, operation.persistenceId(), 0, (count, none) -> operation);
  }

  @Override
  public CompletionStage<JournalPage<PartitionCondition>> condition() {
    return read(new PageQuery.Condition(), PartitionCondition::read);
  }

  @Override
  public <T> CompletionStage<JournalPage<T>> read(PageQuery query, Function<FieldInput, T> item) {
    return reader.read(() -> query, ReadConsistency.linearizable(), item);
  }

  @Override
  public long waitingBytes() {
    return sender.waitingBytes();
  }

  @Override
  public boolean hasTriedToWrite() {
    return sender.hasTriedToWrite();
  }

  @Override
  public long failures(JournalRequestException.Reason reason) {
    return sender.failures(reason) + reader.failures(reason);
  }

  @Override
  public void close() {
    sender.close();
    news.close();
  }
}
