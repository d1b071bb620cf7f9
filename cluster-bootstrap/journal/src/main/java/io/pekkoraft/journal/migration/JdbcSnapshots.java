package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.protocol.EntitySnapshot;
import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The snapshots of pekko-persistence-jdbc. */
record JdbcSnapshots(JdbcTables tables) implements JdbcStore {
  private static final String COLUMNS =
      "<.persistenceId>, <.sequenceNumber>, <.created>, <.snapshotSerId>, <.snapshotSerManifest>,"
          + " <.snapshotPayload>, <.metaSerId>, <.metaSerManifest>, <.metaPayload>";

  @Override
  public OptionalLong highest(String id) {
    return tables.highest("<.sequenceNumber>", id);
  }

  @Override
  public void forEach(Consumer<Item> receiver) {
    tables.query(
        "SELECT " + COLUMNS + " FROM <snapshot>",
        4,
        row -> {
          EntitySnapshot snapshot =
              new EntitySnapshot(
                  row.getLong(2),
                  row.getLong(3),
                  JdbcTables.value(row, 4).orElseThrow(),
                  JdbcTables.value(row, 7).orElse(null));
          receiver.accept(new Item.Snapshot(row.getString(1), snapshot));
        });
  }

  @Override
  public void write(Items items) {
    tables.insertRest(items, (batch, item) -> insert(batch, (Item.Snapshot) item));
  }

  private static void insert(JdbcBatch batch, Item.Snapshot item) throws SQLException {
    EntitySnapshot it = item.snapshot();
    batch.add(
        "INSERT INTO <snapshot> (" + COLUMNS + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
        item.id(),
        it.sequenceNr(),
        it.timestamp(),
        Optional.of(it.payload()),
        Optional.ofNullable(it.metadata()));
  }
}
