package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.StampedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Writes imported items to the replicated journal, with a bounded number of bytes under way. */
final class RaftWriter {
  private static final int BYTES = 384 << 10;

  private record Sent(String name, CompletionStage<Void> stored) {}

  private final JournalClient client;
  private final List<StampedEvent> events = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();
  private long eventBytes;
  private long sentBytes;

  RaftWriter(JournalClient client) {
    this.client = client;
  }

  void write(Items items) {
    items.forEach(
        item -> {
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
              client.migrate(
                  new MigrationOperation.ImportHighest(highest.id(), highest.sequenceNr())));
    } else if (item instanceof Item.Snapshot snapshot) {
      send(item, () -> client.saveSnapshot(snapshot.id(), snapshot.snapshot()));
    } else {
      send(
          item,
          () -> client.migrate(new MigrationOperation.ImportState(((Item.State) item).state())));
    }
  }

  /** An event that is too large is sent alone, so that its failure names it. */
  private void gather(StampedEvent event) {
    long bytes =
        event.event().sizeBound() + new MigrationOperation.ImportEvents(List.of(event)).keyBytes();
    if (eventBytes + bytes > Math.min(BYTES, client.maxWriteBytes())) {
      sendEvents();
    }
    events.add(event);
    eventBytes += bytes;
  }

  /** One batch of events is under way at a time, so none is stored after one that has failed. */
  private void sendEvents() {
    if (!events.isEmpty()) {
      awaitSent();
      String name = new Item.Event(events.get(0)).name();
      sent.add(
          new Sent(name, client.migrate(new MigrationOperation.ImportEvents(List.copyOf(events)))));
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
