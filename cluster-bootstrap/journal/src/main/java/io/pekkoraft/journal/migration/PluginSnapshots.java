package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import scala.jdk.javaapi.OptionConverters;

/** The snapshots of any snapshot store. */
record PluginSnapshots(
    PluginActor store,
    Consumer<Consumer<String>> ids,
    BlockingPayloads payloads,
    UnreadableItems unreadable)
    implements OtherStore {
  @Override
  public void forEach(Consumer<Item> receiver) {
    ids.accept(id -> read(id, receiver));
  }

  @Override
  public OptionalLong highest(String id) {
    return load(id, Long.MAX_VALUE).stream().mapToLong(it -> it.metadata().sequenceNr()).findAny();
  }

  private void read(String id, Consumer<Item> receiver) {
    Optional<SelectedSnapshot> found = load(id, Long.MAX_VALUE);
    while (found.isPresent()) {
      SnapshotMetadata about = found.get().metadata();
      long number = about.sequenceNr();
      EntitySnapshot snapshot =
          new EntitySnapshot(
              number,
              about.timestamp(),
              payloads.serialize(id, found.get().snapshot()),
              payloads.serializeOptional(id, about.metadata()));
      receiver.accept(new Item.Snapshot(id, snapshot));
      found = number == 0 ? Optional.empty() : load(id, number - 1);
    }
  }

  private Optional<SelectedSnapshot> load(String id, long upTo) {
    String action = "read a snapshot of '" + id + "'";
    SnapshotProtocol.Response reply =
        store.ask(
            action,
            self -> new SnapshotProtocol.LoadSnapshot(id, SnapshotSelectionCriteria.latest(), upTo),
            SnapshotProtocol.Response.class);
    if (!(reply instanceof SnapshotProtocol.LoadSnapshotFailed failed)) {
      return OptionConverters.toJava(((SnapshotProtocol.LoadSnapshotResult) reply).snapshot())
          .filter(found -> found.metadata().sequenceNr() <= upTo);
    } else if (upTo == Long.MAX_VALUE) {
      throw Blocking.failure(action, failed.cause());
    }
    unreadable.olderSnapshots(id, upTo + 1, failed.cause());
    return Optional.empty();
  }

  @Override
  public void write(Items items) {
    items.forEach(item -> save((Item.Snapshot) item));
  }

  private void save(Item.Snapshot item) {
    EntitySnapshot it = item.snapshot();
    SnapshotMetadata about =
        new SnapshotMetadata(
            item.id(),
            it.sequenceNr(),
            it.timestamp(),
            payloads.deserializeOptional(item.id(), it.metadata()));
    store.ask(
        "export " + item.name(),
        self ->
            new SnapshotProtocol.SaveSnapshot(about, payloads.deserialize(item.id(), it.payload())),
        SaveSnapshotSuccess.class);
  }

  @Override
  public Item comparable(Item item) {
    Item.Snapshot snapshot = (Item.Snapshot) item;
    EntitySnapshot it = snapshot.snapshot();
    SerializedValue metadata = it.metadata();
    return new Item.Snapshot(
        snapshot.id(),
        new EntitySnapshot(
            it.sequenceNr(),
            0,
            payloads.rewrite(snapshot.id(), it.payload()),
            metadata == null ? null : payloads.rewrite(snapshot.id(), metadata)));
  }
}
