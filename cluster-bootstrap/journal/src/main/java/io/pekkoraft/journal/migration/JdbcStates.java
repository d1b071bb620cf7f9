package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.Stamps;
import java.sql.SQLException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The durable states of pekko-persistence-jdbc. */
record JdbcStates(JdbcTables tables) implements JdbcStore {
  private static final String COLUMNS =
      "<.persistenceId>, <.revision>, <.stateSerId>, <.stateSerManifest>, <.statePayload>, <.tag>,"
          + " <.stateTimestamp>";

  @Override
  public boolean hasOffsets() {
    return true;
  }

  @Override
  public OptionalLong lastOffset() {
    return OptionalLong.of(tables.number("MAX(<.globalOffset>)"));
  }

  @Override
  public OptionalLong highest(String id) {
    return tables.highest("<.revision>", id);
  }

  @Override
  public void forEach(Consumer<Item> receiver) {
    tables.query(
        "SELECT " + COLUMNS + ", <.globalOffset> FROM <durable_state>",
        64,
        row -> {
          String id = row.getString(1);
          EntityState state =
              new EntityState(
                  id,
                  Stamps.ofOrdering(row.getLong(8), id),
                  row.getLong(2),
                  JdbcTables.value(row, 3).orElseThrow(),
                  JdbcTables.text(row, 6),
                  row.getLong(7));
          receiver.accept(new Item.State(state));
        });
  }

  @Override
  public void write(Items items) {
    tables.insertRest(items, (batch, item) -> insert(batch, ((Item.State) item).state()));
  }

  private static void insert(JdbcBatch batch, EntityState it) throws SQLException {
    batch.add(
        "INSERT INTO <durable_state> (" + COLUMNS + ") VALUES (?, ?, ?, ?, ?, ?, ?)",
        it.persistenceId(),
        it.revision(),
        Optional.ofNullable(it.value()),
        it.tag(),
        it.timestamp());
  }
}
