package io.pekkoraft.journal;

import static io.pekkoraft.journal.query.QueryMode.CURRENT;
import static io.pekkoraft.journal.query.QueryMode.LIVE;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.query.EventQueries;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentLastSequenceNumberByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.PagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.javadsl.PersistenceIdsQuery;
import org.apache.pekko.persistence.query.typed.javadsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventTimestampQuery;
import org.apache.pekko.persistence.query.typed.javadsl.EventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.javadsl.LoadEventQuery;
import org.apache.pekko.stream.javadsl.Source;

/**
 * The queries of the replicated journal for Java.
 *
 * <pre>{@code
 * RaftReadJournal.get(system)
 *     .eventsByTag("orders", Offset.noOffset())
 *     .runForeach(envelope -> System.out.println(envelope.event()), system);
 * }</pre>
 *
 * <p>A stream delivers each stored event once, in the order in which the journal stored them. It
 * includes every event that was confirmed before the stream started, except for deleted events. A
 * {@code current} stream then completes, and a live one goes on with new events. An offset is
 * exclusive: the stream begins with the event after it.
 *
 * <p>A stream waits while the journal is unavailable, and fails with a {@link
 * JournalQueryException} if it cannot go on safely. The methods throw {@link
 * IllegalArgumentException} for an offset of an unknown type, an invalid range of slices, or a name
 * that the journal cannot store.
 */
@StableApi
@DoNotInherit
public final class RaftReadJournal
    implements EventsByPersistenceIdQuery,
        CurrentEventsByPersistenceIdQuery,
        EventsByTagQuery,
        CurrentEventsByTagQuery,
        PersistenceIdsQuery,
        CurrentPersistenceIdsQuery,
        CurrentLastSequenceNumberByPersistenceIdQuery,
        EventsBySliceQuery,
        CurrentEventsBySliceQuery,
        EventTimestampQuery,
        PagedPersistenceIdsQuery,
        LoadEventQuery {

  /**
   * The id of the plug-in, for {@code PersistenceQuery} and the source providers of projections.
   */
  public static final String IDENTIFIER = "pekko-raft.journal.query";

  private final EventQueries queries;
  private final Persistence persistence;

  @InternalApi
  public RaftReadJournal(EventQueries queries, Persistence persistence) {
    this.queries = queries;
    this.persistence = persistence;
  }

  /** Returns the read journal of an actor system. */
  public static RaftReadJournal get(ClassicActorSystemProvider system) {
    return PersistenceQuery.get(system).getReadJournalFor(RaftReadJournal.class, IDENTIFIER);
  }

  /** Both bounds are inclusive. The stream completes when the entity reaches the upper bound. */
  @Override
  public Source<EventEnvelope, NotUsed> eventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, LIVE);
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, CURRENT);
  }

  @Override
  public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
    return queries.byTag(tag, offset, LIVE);
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
    return queries.byTag(tag, offset, CURRENT);
  }

  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> eventsBySlices(
          String entityType, int minSlice, int maxSlice, Offset offset) {
    return queries.bySlices(entityType, minSlice, maxSlice, offset, LIVE);
  }

  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed>
          currentEventsBySlices(String entityType, int minSlice, int maxSlice, Offset offset) {
    return queries.bySlices(entityType, minSlice, maxSlice, offset, CURRENT);
  }

  /** Delivers all persistence ids that have ever had an event, ordered by their first events. */
  @Override
  public Source<String, NotUsed> persistenceIds() {
    return queries.persistenceIds(LIVE);
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds() {
    return queries.persistenceIds(CURRENT);
  }

  /**
   * Reads the highest sequence number. The journal keeps this number even if the events are
   * deleted.
   */
  @Override
  public CompletionStage<Optional<Long>> currentLastSequenceNumberByPersistenceId(
      String persistenceId) {
    return queries.lastSequenceNr(persistenceId);
  }

  /** Reads the time at which the journal stored the event. A query from that time includes it. */
  @Override
  public CompletionStage<Optional<Instant>> timestampOf(String persistenceId, long sequenceNr) {
    return queries.timestampOf(persistenceId, sequenceNr);
  }

  /**
   * Reads one event. The stage fails with a {@code NoSuchElementException} if there is none, and
   * with an {@code IllegalStateException} if an event adapter drops or splits it.
   */
  @Override
  public <E>
      CompletionStage<org.apache.pekko.persistence.query.typed.EventEnvelope<E>> loadEnvelope(
          String persistenceId, long sequenceNr) {
    return queries.load(persistenceId, sequenceNr);
  }

  /**
   * Delivers one page of the ids that currently have events, in a fixed order that is not
   * alphabetical. Unlike the other streams, this one fails if the journal does not answer in time.
   */
  @Override
  public Source<String, NotUsed> currentPersistenceIds(Optional<String> afterId, long limit) {
    return queries.persistenceIds(afterId, limit);
  }

  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return persistence.sliceForPersistenceId(persistenceId);
  }

  @Override
  public List<Pair<Integer, Integer>> sliceRanges(int numberOfRanges) {
    return persistence.getSliceRanges(numberOfRanges);
  }
}
