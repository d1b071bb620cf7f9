package io.pekkoraft.journal.migration;

import io.pekkoraft.cluster.OperatorException;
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
    return load(id, Long.MAX_VALUE).stream().mapToLong(PluginSnapshots::numberOf).findAny();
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

  /** Returns the newest snapshot whose sequence number is at most {@code upTo}. */
  private Optional<SelectedSnapshot> load(String id, long upTo) {
    Optional<SelectedSnapshot> found = Optional.empty();
    SnapshotProtocol.Response reply = ask(id, 0, upTo);
    if (reply instanceof SnapshotProtocol.LoadSnapshotResult result) {
      found = OptionConverters.toJava(result.snapshot()).filter(it -> numberOf(it) <= upTo);
    }
    if (found.isPresent() && numberOf(found.get()) < upTo) {
      // Some stores silently return an older snapshot if they cannot read the newest. A second
      // request, only for snapshots newer than the one found, makes them report the failure.
      reply = ask(id, numberOf(found.get()) + 1, upTo);
    }
    if (!(reply instanceof SnapshotProtocol.LoadSnapshotFailed failed)) {
      return found;
    } else if (upTo == Long.MAX_VALUE) {
      throw OperatorException.failed(
          "could not read the newest snapshot of '%s': %s. Check its class and its serializer."
              .formatted(id, failed.cause()));
    }
    unreadable.olderSnapshots(id, upTo + 1, failed.cause());
    return Optional.empty();
  }

  private SnapshotProtocol.Response ask(String id, long from, long upTo) {
    var criteria = SnapshotSelectionCriteria.create(upTo, Long.MAX_VALUE, from, 0);
    return store.ask(
        "read a snapshot of '" + id + "'",
        self -> new SnapshotProtocol.LoadSnapshot(id, criteria, upTo),
        SnapshotProtocol.Response.class);
  }

  private static long numberOf(SelectedSnapshot snapshot) {
    return snapshot.metadata().sequenceNr();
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
