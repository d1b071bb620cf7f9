package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.StampedEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Writes imported items to the replicated journal, with a limit on the bytes in flight. */
final class RaftWriter {
  private static final int BYTES = 384 << 10;

  private record Sent(String name, CompletionStage<Void> stored) {}

  private final JournalClients clients;
  private final List<StampedEvent> events = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();
  private long eventBytes;
  private long sentBytes;

  RaftWriter(JournalClients clients) {
    this.clients = clients;
  }

  void write(Items items) {
    items.forEach(item -> {
      try {
        add(item);
      } catch (IllegalArgumentException invalid) {
        throw Blocking.failure("import " + item.name(), invalid);
      }
    });
    sendEvents();
    awaitSent();
  }

  private void add(Item item) {
    if (item instanceof Item.Event event) {
      gather(new StampedEvent(event.id(), event.stamp(), event.event()));
    } else if (item instanceof Item.Highest highest) {
      send(
          item,
          () ->
              clients
                  .of(highest.id())
                  .migrate(
                      new MigrationOperation.ImportHighest(highest.id(), highest.sequenceNr())));
    } else if (item instanceof Item.Snapshot snapshot) {
      send(item, () -> clients.of(snapshot.id()).saveSnapshot(snapshot.id(), snapshot.snapshot()));
    } else {
      var state = new MigrationOperation.ImportState(((Item.State) item).state());
      send(item, () -> clients.of(state.persistenceId()).migrate(state));
    }
  }

  /**
   * Adds an event to the current batch. An oversized event is sent alone, so that the error names
   * this event if the journal refuses it.
   */
  private void gather(StampedEvent event) {
    long bytes =
        event.event().sizeBound() + new MigrationOperation.ImportEvents(List.of(event)).keyBytes();
    if (eventBytes + bytes > Math.min(BYTES, clients.of(event.persistenceId()).maxWriteBytes())) {
      sendEvents();
    }
    events.add(event);
    eventBytes += bytes;
  }

  /** Only one batch of events is in flight at a time, so no batch is stored after a failed one. */
  private void sendEvents() {
    if (!events.isEmpty()) {
      awaitSent();
      Map<JournalClient, List<StampedEvent>> byPartition = new LinkedHashMap<>();
      for (StampedEvent event : events) {
        byPartition
            .computeIfAbsent(clients.of(event.persistenceId()), first -> new ArrayList<>())
            .add(event);
      }
      byPartition.forEach((client, own) -> {
        String name = new Item.Event(own.get(0)).name();
        sent.add(new Sent(name, client.migrate(new MigrationOperation.ImportEvents(own))));
      });
      sentBytes = eventBytes;
      events.clear();
      eventBytes = 0;
    }
  }

  private void send(Item item, Supplier<CompletionStage<Void>> request) {
    long bytes = item.content().length + 4096L;
    if (sentBytes + bytes > BYTES) {
      awaitSent();
    }
    sent.add(new Sent(item.name(), request.get()));
    sentBytes += bytes;
  }

  private void awaitSent() {
    sent.forEach(request -> Blocking.await("import " + request.name(), request.stored()));
    sent.clear();
    sentBytes = 0;
  }
}
