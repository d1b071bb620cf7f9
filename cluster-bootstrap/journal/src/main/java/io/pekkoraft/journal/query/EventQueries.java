package io.pekkoraft.journal.query;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.OffsetGap;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.StampedId;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.protocol.Topic;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.stream.javadsl.Source;

/** The queries of events, which the read journals for Java and for Scala share. */
public final class EventQueries {
  private final JournalClients clients;
  private final JournalPages pages;
  private final EventDecoder decoder;

  EventQueries(JournalClients clients, JournalPages pages, EventDecoder decoder) {
    this.clients = clients;
    this.pages = pages;
    this.decoder = decoder;
  }

  public Source<org.apache.pekko.persistence.query.EventEnvelope, NotUsed> byPersistenceId(
      String id, long from, long to, QueryMode mode) {
    var checked = new PageQuery.EventsOf(id, Math.max(1, from), to, 0);
    if (checked.from() > to) {
      return Source.empty();
    }
    String name = eventsOf(id);
    PagedQuery.Reader<StampedEvent> reader =
        (client, position, end, max, consistency) ->
            client.eventsOf(id, position, end, max, consistency);
    return pages
        .items(
            clients.of(id),
            new PagedQuery<>(name, Topic.eventsOf(id), reader, checked.from(), to, 0),
            mode)
        .mapAsync(1, stored -> decoder.decode(name, stored))
        .mapConcat(decoder::envelopes);
  }

  public Source<org.apache.pekko.persistence.query.EventEnvelope, NotUsed> byTag(
      String tag, Offset offset, QueryMode mode) {
    return selected(StampSelection.tag(tag), offset, mode);
  }

  public <E> Source<EventEnvelope<E>, NotUsed> bySlices(
      String entityType, int minSlice, int maxSlice, Offset offset, QueryMode mode) {
    return selected(StampSelection.slices(entityType, minSlice, maxSlice), offset, mode)
        .map(EventDecoder::typed);
  }

  private Source<org.apache.pekko.persistence.query.EventEnvelope, NotUsed> selected(
      StampSelection selection, Offset offset, QueryMode mode) {
    String name = "the events " + JournalPages.describe(selection);
    QueryStart start = QueryStart.of(offset);
    PagedQuery.Reader<StampedEvent> reader =
        (client, after, upTo, max, consistency) ->
            client.events(selection, after, upTo, max, consistency);
    return pages
        .byStamps(
            pages.checked(
                PagedQuery.byStamps(name, Topic.events(selection), start, reader),
                start,
                selection,
                OffsetGap.Cause.IMPORTED_EVENTS),
            selection.minSlice(),
            selection.maxSlice(),
            StampedEvent::stamp,
            mode)
        .filterNot(stored ->
            start.wasDelivered(stored.stamp(), stored.persistenceId(), stored.event().sequenceNr()))
        .mapAsync(1, stored -> decoder.decode(name, stored))
        .mapConcat(decoder::envelopes);
  }

  public Source<String, NotUsed> persistenceIds(QueryMode mode) {
    PagedQuery<StampedId> query =
        PagedQuery.byStamps(
            "the persistence ids",
            Topic.newIds(),
            QueryStart.BEGINNING,
            JournalClient::persistenceIds);
    return pages
        .byStamps(query, 0, Stamps.SLICES - 1, StampedId::stamp, mode)
        .map(StampedId::persistenceId);
  }

  public Source<String, NotUsed> persistenceIds(Optional<String> after, long limit) {
    return JournalInventory.entityIds(
        clients, List.of(PageQuery.Table.EVENTS), "", after.orElse(""), limit);
  }

  public CompletionStage<Optional<Long>> lastSequenceNr(String id) {
    return read(id, 1, 0)
        .thenApply(page -> page.last() == 0 ? Optional.empty() : Optional.of(page.last()));
  }

  /**
   * Returns the time in the event's {@linkplain Stamps stamp}, not the timestamp that its writer
   * gave it. Callers compare the result with offsets, which are made from stamps.
   */
  public CompletionStage<Optional<Instant>> timestampOf(String id, long sequenceNr) {
    return read(id, sequenceNr, 1)
        .thenApply(
            page -> page.items().stream().findFirst().map(event -> Stamps.timeOf(event.stamp())));
  }

  public <E> CompletionStage<EventEnvelope<E>> load(String id, long sequenceNr) {
    return read(id, sequenceNr, 1)
        .thenCompose(page -> {
          if (page.items().isEmpty()) {
            throw new NoSuchElementException(
                "'%s' has no event with the number %d".formatted(id, sequenceNr));
          }
          return decoder.decode(eventsOf(id), page.items().get(0));
        })
        .thenApply(decoded -> {
          List<org.apache.pekko.persistence.query.EventEnvelope> adapted =
              decoder.envelopes(decoded);
          if (adapted.size() != 1) {
            throw new IllegalStateException(
                "the event adapter makes %d events from event %d of '%s'. Read them by id"
                    .formatted(adapted.size(), sequenceNr, id));
          }
          return EventDecoder.typed(adapted.get(0));
        });
  }

  private CompletionStage<JournalPage<StampedEvent>> read(String id, long sequenceNr, int max) {
    var checked = new PageQuery.EventsOf(id, sequenceNr, sequenceNr, max);
    return pages.once(
        eventsOf(id),
        () ->
            clients
                .of(id)
                .eventsOf(id, checked.from(), checked.to(), max, ReadConsistency.linearizable()));
  }

  private static String eventsOf(String id) {
    return "the events of '" + id + "'";
  }
}
