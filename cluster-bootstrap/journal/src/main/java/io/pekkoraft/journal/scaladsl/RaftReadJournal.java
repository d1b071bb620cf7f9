package io.pekkoraft.journal.scaladsl;

import static io.pekkoraft.journal.query.QueryMode.CURRENT;
import static io.pekkoraft.journal.query.QueryMode.LIVE;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.plugin.ScalaFutures;
import io.pekkoraft.journal.query.EventQueries;
import java.time.Instant;
import org.apache.pekko.NotUsed;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.scaladsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.scaladsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.scaladsl.CurrentLastSequenceNumberByPersistenceIdQuery;
import org.apache.pekko.persistence.query.scaladsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.scaladsl.EventsByTagQuery;
import org.apache.pekko.persistence.query.scaladsl.PagedPersistenceIdsQuery;
import org.apache.pekko.persistence.query.scaladsl.PersistenceIdsQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.CurrentEventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.EventTimestampQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.EventsBySliceQuery;
import org.apache.pekko.persistence.query.typed.scaladsl.LoadEventQuery;
import org.apache.pekko.stream.scaladsl.Source;
import scala.Option;
import scala.collection.immutable.Range;
import scala.collection.immutable.Seq;
import scala.concurrent.Future;
import scala.jdk.javaapi.OptionConverters;

/**
 * The queries of the replicated journal for Scala. {@link io.pekkoraft.journal.RaftReadJournal}
 * describes them.
 *
 * <pre>{@code
 * val journal = PersistenceQuery(system).readJournalFor[RaftReadJournal](RaftReadJournal.IDENTIFIER)
 * journal.eventsByTag("orders", NoOffset).runForeach(println)
 * }</pre>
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
  public static final String IDENTIFIER = io.pekkoraft.journal.RaftReadJournal.IDENTIFIER;

  private final EventQueries queries;
  private final Persistence persistence;

  @InternalApi
  public RaftReadJournal(EventQueries queries, Persistence persistence) {
    this.queries = queries;
    this.persistence = persistence;
  }

  @Override
  public Source<EventEnvelope, NotUsed> eventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, LIVE).asScala();
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
      String persistenceId, long fromSequenceNr, long toSequenceNr) {
    return queries.byPersistenceId(persistenceId, fromSequenceNr, toSequenceNr, CURRENT).asScala();
  }

  @Override
  public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
    return queries.byTag(tag, offset, LIVE).asScala();
  }

  @Override
  public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
    return queries.byTag(tag, offset, CURRENT).asScala();
  }

  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed> eventsBySlices(
          String entityType, int minSlice, int maxSlice, Offset offset) {
    return queries.<E>bySlices(entityType, minSlice, maxSlice, offset, LIVE).asScala();
  }

  @Override
  public <E>
      Source<org.apache.pekko.persistence.query.typed.EventEnvelope<E>, NotUsed>
          currentEventsBySlices(String entityType, int minSlice, int maxSlice, Offset offset) {
    return queries.<E>bySlices(entityType, minSlice, maxSlice, offset, CURRENT).asScala();
  }

  @Override
  public Source<String, NotUsed> persistenceIds() {
    return queries.persistenceIds(LIVE).asScala();
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds() {
    return queries.persistenceIds(CURRENT).asScala();
  }

  @Override
  public Future<Option<Object>> currentLastSequenceNumberByPersistenceId(String persistenceId) {
    return ScalaFutures.of(
        queries
            .lastSequenceNr(persistenceId)
            .thenApply(number -> Option.<Object>apply(number.orElse(null))));
  }

  @Override
  public Future<Option<Instant>> timestampOf(String persistenceId, long sequenceNr) {
    return ScalaFutures.of(
        queries.timestampOf(persistenceId, sequenceNr).thenApply(OptionConverters::toScala));
  }

  @Override
  public <E> Future<org.apache.pekko.persistence.query.typed.EventEnvelope<E>> loadEnvelope(
      String persistenceId, long sequenceNr) {
    return ScalaFutures.of(queries.<E>load(persistenceId, sequenceNr));
  }

  @Override
  public Source<String, NotUsed> currentPersistenceIds(Option<String> afterId, long limit) {
    return queries.persistenceIds(OptionConverters.toJava(afterId), limit).asScala();
  }

  @Override
  public int sliceForPersistenceId(String persistenceId) {
    return persistence.sliceForPersistenceId(persistenceId);
  }

  @Override
  public Seq<Range> sliceRanges(int numberOfRanges) {
    return persistence.sliceRanges(numberOfRanges);
  }
}
