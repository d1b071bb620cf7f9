package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.Stamps;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The events of pekko-persistence-jdbc. This class uses SQL, because the plug-in's queries do not
 * return an event's tags, and omit persistence ids whose events are all deleted. When the plug-in
 * deletes events, it keeps the row of the last deleted event and marks that row as deleted.
 */
record JdbcEvents(JdbcTables tables) implements JdbcStore {
  private static final String COLUMNS =
      "<.persistenceId>, <.sequenceNumber>, <.writer>, <.adapterManifest>, <.eventSerId>,"
          + " <.eventSerManifest>, <.eventPayload>, <.metaSerId>, <.metaSerManifest>,"
          + " <.metaPayload>, <.writeTimestamp>, <.deleted>";
  private static final String SELECT =
      "SELECT "
          + COLUMNS.replace("<", "e.<")
          + ", e.<.ordering>, t.<event_tag.tag> FROM <event_journal> e LEFT JOIN <event_tag> t"
          + " ON t.<event_tag.eventId> = e.<.ordering> ORDER BY e.<.ordering>";
  private static final String SELECT_HIGHEST =
      "SELECT e.<.persistenceId>, e.<.sequenceNumber>, e.<.deleted> FROM <event_journal> e JOIN"
          + " (SELECT <.persistenceId> AS pid, MAX(<.sequenceNumber>) AS highest FROM"
          + " <event_journal> GROUP BY <.persistenceId>) h ON e.<.persistenceId> = h.pid AND"
          + " e.<.sequenceNumber> = h.highest";
  private static final String INSERT =
      "INSERT INTO <event_journal> (" + COLUMNS + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";
  private static final String INSERT_TAG =
      "INSERT INTO <event_tag> (<event_tag.eventId>, <event_tag.tag>) VALUES ((SELECT <.ordering>"
          + " FROM <event_journal> WHERE <.persistenceId> = ? AND <.sequenceNumber> = ?), ?)";

  @Override
  public boolean hasOffsets() {
    return true;
  }

  @Override
  public OptionalLong lastOffset() {
    return OptionalLong.of(tables.number("MAX(<.ordering>)"));
  }

  @Override
  public OptionalLong highest(String id) {
    return tables.highest("<.sequenceNumber>", id);
  }

  @Override
  public void forEach(Consumer<Item> receiver) {
    TaggedRows rows = new TaggedRows(receiver);
    tables.query(SELECT, 64, rows);
    rows.endEvent();
    tables.query(
        SELECT_HIGHEST,
        1024,
        row -> {
          if (row.getBoolean(3)) {
            receiver.accept(new Item.Highest(row.getString(1), row.getLong(2)));
          }
        });
  }

  /** Combines result rows into events. The query returns one row for each tag of an event. */
  private static final class TaggedRows implements JdbcTables.RowReader {
    private final Consumer<Item> receiver;
    private final Set<String> tags = new TreeSet<>();
    private Item.@Nullable Event current;

    TaggedRows(Consumer<Item> receiver) {
      this.receiver = receiver;
    }

    @Override
    public void read(ResultSet row) throws SQLException {
      if (row.getBoolean(12)) {
        return;
      }
      String id = row.getString(1);
      long stamp = Stamps.ofOrdering(row.getLong(13), id);
      if (current == null || current.stamp() != stamp) {
        endEvent();
        EntityEvent event =
            new EntityEvent(
                row.getLong(2),
                JdbcTables.text(row, 3),
                JdbcTables.text(row, 4),
                JdbcTables.value(row, 5).orElseThrow(),
                JdbcTables.value(row, 8).orElse(null),
                List.of(),
                row.getLong(11));
        current = new Item.Event(id, stamp, event);
      }
      Optional.ofNullable(row.getString(14)).ifPresent(tags::add);
    }

    void endEvent() {
      if (current != null) {
        EntityEvent it = current.event();
        EntityEvent tagged =
            new EntityEvent(
                it.sequenceNr(),
                it.writer(),
                it.adapterManifest(),
                it.payload(),
                it.metadata(),
                List.copyOf(tags),
                it.timestamp());
        receiver.accept(new Item.Event(current.id(), current.stamp(), tagged));
        tags.clear();
      }
    }
  }

  @Override
  public void write(Items items) {
    tables.insertRest(
        items,
        (batch, item) -> {
          if (item instanceof Item.Event event) {
            insert(batch, event.id(), event.event(), false);
          } else if (item instanceof Item.Highest highest) {
            SerializedValue unread = new SerializedValue(0, "", new byte[1]);
            insert(
                batch,
                highest.id(),
                new EntityEvent(highest.sequenceNr(), "deleted", "", unread, null, List.of(), 0),
                true);
          }
        });
  }

  private static void insert(JdbcBatch batch, String id, EntityEvent event, boolean isDeleted)
      throws SQLException {
    batch.add(
        INSERT,
        id,
        event.sequenceNr(),
        event.writer(),
        event.adapterManifest(),
        Optional.of(event.payload()),
        Optional.ofNullable(event.metadata()),
        event.timestamp(),
        isDeleted);
    for (String tag : event.tags()) {
      batch.add(INSERT_TAG, id, event.sequenceNr(), tag);
    }
  }
}
