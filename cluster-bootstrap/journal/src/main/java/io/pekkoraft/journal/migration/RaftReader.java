package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.PageQuery.Table;
import io.pekkoraft.journal.protocol.ScannedId;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Stamps;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Reads all data of the replicated journal, one page at a time, while a migration has locked the
 * journal.
 */
final class RaftReader {
  private static final String ACTION = "read the replicated journal";

  /**
   * Events are read in offset order only if there are at most this many entity types. That order
   * comes from merging the events of all types, which keeps one page per type in memory.
   */
  private static final int MAX_TYPES = 256;

  /**
   * The number of events buffered for each entity type. Each partition gets an equal share of this
   * buffer.
   */
  private static final int PAGE_EVENTS = 256;

  private final JournalClients clients;

  RaftReader(JournalClients clients) {
    this.clients = clients;
  }

  /**
   * Delivers the events, grouped by persistence id. After all events, it delivers an {@link
   * Item.Highest} for each id whose last event is deleted.
   */
  void events(Consumer<Item> receiver) {
    scan(
            Table.EVENTS,
            StampedEvent::read,
            StampedEvent::persistenceId,
            it -> it.event().sequenceNr())
        .forEach(event -> receiver.accept(new Item.Event(event)));
    deletedHighest(receiver);
  }

  /** Returns the events in offset order, or empty if there are too many entity types. */
  Optional<Items> eventsInOrder() {
    Set<String> types = new TreeSet<>();
    for (String id : eventIds()) {
      if (types.add(Stamps.entityTypeOf(id)) && types.size() > MAX_TYPES) {
        return Optional.empty();
      }
    }
    return Optional.of(receiver -> {
      merge(types, receiver);
      deletedHighest(receiver);
    });
  }

  private void merge(Set<String> types, Consumer<Item> receiver) {
    record Cursor(StampedEvent first, Iterator<StampedEvent> rest) {}
    PriorityQueue<Cursor> cursors =
        new PriorityQueue<>(Comparator.comparingLong(it -> it.first().stamp()));
    Consumer<Iterator<StampedEvent>> advance =
        events -> {
          if (events.hasNext()) {
            cursors.add(new Cursor(events.next(), events));
          }
        };
    for (String type : types) {
      for (JournalClient client : clients.all()) {
        advance.accept(items(ofType(client, type, 0), page -> ofType(client, type, page.next())));
      }
    }
    while (!cursors.isEmpty()) {
      Cursor oldest = cursors.remove();
      receiver.accept(new Item.Event(oldest.first()));
      advance.accept(oldest.rest());
    }
  }

  private JournalPage<StampedEvent> ofType(JournalClient client, String type, long after) {
    StampSelection all = StampSelection.slices(type, 0, Stamps.SLICES - 1);
    return page(
        client,
        new PageQuery.EventsAfter(
            all, new PageQuery.Window(after, Long.MAX_VALUE, PAGE_EVENTS / clients.all().size())),
        StampedEvent::read);
  }

  private void deletedHighest(Consumer<Item> receiver) {
    for (ScannedId head : numbers(Table.HEADS)) {
      if (head.isDeleted()) {
        receiver.accept(new Item.Highest(head.persistenceId(), head.sequenceNr()));
      }
    }
  }

  void snapshots(Consumer<Item> receiver) {
    for (ScannedId found : numbers(Table.SNAPSHOTS)) {
      String id = found.persistenceId();
      var loaded = clients.of(id).loadSnapshot(id, SnapshotCriteria.exactly(found.sequenceNr()));
      receiver.accept(
          new Item.Snapshot(id, Blocking.await(ACTION, loaded).orElseThrow().snapshot()));
    }
  }

  void newestSnapshots(Consumer<Item> receiver) {
    String previous = "";
    for (String id : snapshotIds()) {
      if (!id.equals(previous)) {
        var loaded = clients.of(id).loadSnapshot(id, SnapshotCriteria.ALL);
        receiver.accept(
            new Item.Snapshot(id, Blocking.await(ACTION, loaded).orElseThrow().snapshot()));
      }
      previous = id;
    }
  }

  void states(Consumer<Item> receiver) {
    scan(Table.STATES, EntityState::read, EntityState::persistenceId, state -> 0L)
        .forEach(state -> receiver.accept(new Item.State(state)));
  }

  boolean isEmpty() {
    return Stream.of(eventIds(), snapshotIds(), stateIds())
        .noneMatch(ids -> ids.iterator().hasNext());
  }

  Iterable<String> eventIds() {
    return scan(Table.HEADS, in -> ScannedId.read(in).persistenceId(), id -> id, id -> 0L);
  }

  Iterable<String> stateIds() {
    return scan(Table.STATES, in -> EntityState.read(in).persistenceId(), id -> id, id -> 0L);
  }

  /**
   * Returns the ids that have snapshots. An id with several snapshots may appear several times in a
   * row.
   */
  Iterable<String> snapshotIds() {
    return scan(
        Table.SNAPSHOTS, in -> ScannedId.read(in).persistenceId(), id -> id, id -> Long.MAX_VALUE);
  }

  private Iterable<ScannedId> numbers(Table table) {
    return scan(table, ScannedId::read, ScannedId::persistenceId, ScannedId::sequenceNr);
  }

  private <T> Iterable<T> scan(
      Table table, Function<FieldInput, T> item, Function<T, String> id, Function<T, Long> number) {
    return () ->
        inEachPartition(client ->
            items(
                page(client, new PageQuery.Scan(table, "", 0), item),
                page -> {
                  T last = page.items().get(page.items().size() - 1);
                  return page(
                      client, new PageQuery.Scan(table, id.apply(last), number.apply(last)), item);
                }));
  }

  /** Avoids {@code Stream.flatMap}, whose iterator would buffer a whole partition. */
  private <T> Iterator<T> inEachPartition(Function<JournalClient, Iterator<T>> read) {
    Iterator<JournalClient> partitions = clients.all().iterator();
    return new Iterator<>() {
      private Iterator<T> items = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        while (!items.hasNext() && partitions.hasNext()) {
          items = read.apply(partitions.next());
        }
        return items.hasNext();
      }

      @Override
      public T next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return items.next();
      }
    };
  }

  private static <T> JournalPage<T> page(
      JournalClient client, PageQuery query, Function<FieldInput, T> item) {
    return Blocking.await(ACTION, client.read(query, item));
  }

  private static <T> Iterator<T> items(
      JournalPage<T> first, UnaryOperator<JournalPage<T>> following) {
    return Stream.iterate(
            Optional.of(first),
            Optional::isPresent,
            page -> page.filter(it -> !it.atEnd()).map(following))
        .flatMap(page -> page.orElseThrow().items().stream())
        .iterator();
  }
}
