package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** The snapshots of any snapshot store. */
record PluginSnapshots(PluginActor store, Consumer<Consumer<String>> ids, Payloads payloads)
    implements OtherStore {
  @Override
  public void forEach(Consumer<Item> receiver) {
    ids.accept(id -> read(id, receiver));
  }

  private void read(String id, Consumer<Item> receiver) {
    Optional<EntitySnapshot> found = newest(id, Long.MAX_VALUE);
    while (found.isPresent()) {
      receiver.accept(new Item.Snapshot(id, found.get()));
      long number = found.get().sequenceNr();
      found = number == 0 ? Optional.empty() : newest(id, number - 1);
    }
  }

  private Optional<EntitySnapshot> newest(String id, long upTo) {
    var found =
        store
            .ask(
                "read a snapshot of '" + id + "'",
                self ->
                    new SnapshotProtocol.LoadSnapshot(id, SnapshotSelectionCriteria.latest(), upTo),
                SnapshotProtocol.LoadSnapshotResult.class)
            .snapshot();
    if (found.isEmpty() || found.get().metadata().sequenceNr() > upTo) {
      return Optional.empty();
    }
    SnapshotMetadata about = found.get().metadata();
    return Optional.of(
        new EntitySnapshot(
            about.sequenceNr(),
            about.timestamp(),
            payloads.serialize(found.get().snapshot()).join(),
            payloads.serializeOptional(about.metadata()).join()));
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
            payloads.deserializeOptional(it.metadata()).join());
    store.ask(
        "export " + item.name(),
        self -> new SnapshotProtocol.SaveSnapshot(about, payloads.deserialize(it.payload()).join()),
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
            payloads.serialize(payloads.deserialize(it.payload()).join()).join(),
            metadata == null ? null : payloads.serialize(payloads.deserialize(metadata).join()).join()));
  }
}
