package io.pekkoraft.journal.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.PageQuery.Table;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.SnapshotHeader;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.query.JournalInventory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Answers one operator request for the stored data of entities. When an entity recovers, the
 * journal by default refuses further writes from its previous instance. These reads have no such
 * effect, so a running entity can keep writing.
 */
final class EntityReads {
  private static final int MAX_ITEMS = 1000;

  /** A page is full once its items take at least this many bytes. */
  private static final int PAGE_BYTES = 512 << 10;

  private static final long LARGEST_SNAPSHOT = 8 << 20;

  private record FirstPart(SnapshotHeader header, long bytes) {
    static FirstPart read(FieldInput in) {
      return new FirstPart(SnapshotHeader.read(in), in.getBytes().length);
    }
  }

  private final RequestScope scope;
  private final FieldTree request;
  private final String id;
  private final List<FieldTree> items = new ArrayList<>();
  private int bytes;

  EntityReads(RequestScope scope, FieldTree request) {
    this.scope = scope;
    this.request = request;
    this.id = request.text("id");
  }

  private int limit() {
    long limit = request.number("limit");
    if (limit < 1 || limit > MAX_ITEMS) {
      throw new IllegalArgumentException(
          "The limit must be from 1 to " + MAX_ITEMS + ", but is " + limit + ".");
    }
    return (int) limit;
  }

  CompletionStage<FieldTree> ids() {
    int limit = limit();
    List<Table> tables = List.of(Table.EVENTS, Table.SNAPSHOTS, Table.STATES);
    return scope
        .run(
            JournalInventory.entityIds(
                scope.journal().clients(),
                tables,
                request.text("prefix"),
                request.text("after"),
                limit + 1L))
        .thenApply(ids ->
            ids.size() <= limit
                ? FieldTree.EMPTY.with("ids", ids)
                : FieldTree.EMPTY
                    .with("ids", ids.subList(0, limit))
                    .with("next", ids.get(limit - 1)));
  }

  CompletionStage<FieldTree> events() {
    return scope
        .client(id)
        .eventsOf(
            id, request.number("from"), Long.MAX_VALUE, limit(), ReadConsistency.linearizable())
        .thenCompose(this::show);
  }

  private CompletionStage<FieldTree> show(JournalPage<StampedEvent> read) {
    return scope
        .each(read.items(), 1, event -> isFull() ? completedFuture(false) : add(event))
        .thenApply(added -> {
          if (items.size() < read.items().size()) {
            return page().with("next", read.items().get(items.size()).event().sequenceNr());
          }
          return read.atEnd() ? page() : page().with("next", read.next());
        });
  }

  private CompletionStage<Boolean> add(StampedEvent stored) {
    EntityEvent event = stored.event();
    return add(
        item(event.sequenceNr(), event.timestamp())
            .with("offset", Long.toString(Stamps.offsetOf(stored.stamp())))
            .with("tags", event.tags()),
        event.payload());
  }

  CompletionStage<FieldTree> snapshots() {
    return snapshotsFrom(request.number("from"), limit());
  }

  private CompletionStage<FieldTree> snapshotsFrom(long highest, int limit) {
    scope.limit().check();
    return scope
        .client(id)
        .read(
            new PageQuery.SnapshotOf(id, SnapshotCriteria.ALL.withMaxSequenceNr(highest)),
            FirstPart::read)
        .thenCompose(found -> {
          if (found.items().isEmpty()) {
            return completedFuture(page());
          }
          FirstPart first = found.items().get(0);
          long number = first.header().sequenceNr();
          return isFull() || items.size() >= limit
              ? completedFuture(page().with("next", number))
              : add(first).thenCompose(added -> snapshotsFrom(number - 1, limit));
        });
  }

  private CompletionStage<Boolean> add(FirstPart first) {
    SnapshotHeader header = first.header();
    FieldTree item = item(header.sequenceNr(), header.timestamp());
    long leastBytes = first.bytes() * (header.parts() - 1);
    if (leastBytes >= LARGEST_SNAPSHOT) {
      return completedFuture(
          items.add(item.with("bytes", leastBytes).with("problem", "It is too large to show.")));
    }
    return scope
        .client(id)
        .loadSnapshot(id, SnapshotCriteria.exactly(header.sequenceNr()))
        .thenCompose(found ->
            found.isEmpty() ? completedFuture(false) : add(item, found.get().snapshot().payload()));
  }

  CompletionStage<FieldTree> state() {
    return scope
        .client(id)
        .getState(id)
        .thenCompose(found -> found.map(this::add).orElse(completedFuture(false)))
        .thenApply(added -> page());
  }

  private CompletionStage<Boolean> add(EntityState state) {
    SerializedValue value = state.value();
    return value == null
        ? completedFuture(false)
        : add(
            item(state.revision(), state.timestamp())
                .with("offset", Long.toString(Stamps.offsetOf(state.stamp())))
                .with("tags", state.tag().isEmpty() ? List.of() : List.of(state.tag())),
            value);
  }

  CompletionStage<FieldTree> end() {
    StampSelection selection =
        request
            .find("tag", String.class)
            .map(StampSelection::tag)
            .orElseGet(() ->
                StampSelection.slices(
                    request.text("type"),
                    (int) request.number("min"),
                    (int) request.number("max")));
    return JournalInventory.lastStamp(scope.journal().clients(), selection)
        .thenApply(stamp -> FieldTree.EMPTY.with("offset", Stamps.offsetOf(stamp)));
  }

  private static FieldTree item(long number, long timestamp) {
    return FieldTree.EMPTY.with("number", number).with("time", Instant.ofEpochMilli(timestamp));
  }

  private CompletionStage<Boolean> add(FieldTree item, SerializedValue value) {
    return ValueText.addTo(item, value, scope)
        .thenApply(shown -> {
          bytes += shown.encode().length;
          return items.add(shown);
        });
  }

  private boolean isFull() {
    return bytes >= PAGE_BYTES;
  }

  private FieldTree page() {
    return FieldTree.EMPTY.with("items", items);
  }
}
