package io.pekkoraft.journal.entities;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fills a {@link JdbcDatabase} with random data of the kinds that an application stores: events
 * with tags and metadata, deletions, snapshots and durable states. Sequence numbers and offsets
 * have gaps.
 */
final class RandomJdbcHistory {
  static final List<String> TAGS = List.of("x", "y", "é");

  private static final int STRING_SERIALIZER = 20;

  private final JdbcDatabase database;
  private final SplittableRandom random;
  private final Map<String, Long> highest = new TreeMap<>();
  private long ordering;

  RandomJdbcHistory(JdbcDatabase database, SplittableRandom random) {
    this.database = database;
    this.random = random;
  }

  /** The highest sequence number of each id. */
  Map<String, Long> highest() {
    return highest;
  }

  void fill(int events, int largestSnapshotBytes) throws SQLException {
    List<String> ids = new ArrayList<>();
    for (int i = random.nextInt(8, 40); i > 0; i--) {
      ids.add(List.of("Diary|", "Örder|", "untyped").get(random.nextInt(3)) + i);
    }
    try (Connection connection = database.session().connection()) {
      for (int i = 0; i < events; i++) {
        // The first ids get most of the events.
        addEvent(connection, ids.get(random.nextInt(random.nextInt(ids.size()) + 1)));
      }
      long offset = 0;
      for (String id : ids) {
        for (int i = random.nextInt(4); i > 0; i--) {
          addSnapshot(connection, id, i, random.nextInt(8) == 0 ? largestSnapshotBytes : 50);
        }
        offset += random.nextInt(1, 300);
        addState(connection, id, offset);
      }
      connection.commit();
    }
    highest.keySet().stream().filter(id -> random.nextInt(4) == 0).forEach(this::deleteEvents);
  }

  void addLateEvent() {
    try (Connection connection = database.session().connection()) {
      addEvent(connection, "Diary|late");
      connection.commit();
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
  }

  private void addEvent(Connection connection, String id) throws SQLException {
    ordering += step();
    boolean hasMetadata = random.nextBoolean();
    insert(
        connection,
        "event_journal (ordering, persistence_id, sequence_number, writer, write_timestamp,"
            + " adapter_manifest, event_ser_id, event_ser_manifest, event_payload, meta_ser_id,"
            + " meta_ser_manifest, meta_payload)",
        ordering,
        id,
        highest.merge(id, step(), Long::sum),
        "writer" + random.nextInt(3),
        random.nextLong(1L << 41),
        random.nextBoolean() ? "" : "v1",
        STRING_SERIALIZER,
        "",
        text(200),
        hasMetadata ? STRING_SERIALIZER : null,
        hasMetadata ? "" : null,
        hasMetadata ? text(10) : null);
    for (String tag : TAGS) {
      if (random.nextInt(3) == 0) {
        insert(connection, "event_tag (event_id, tag)", ordering, tag);
      }
    }
  }

  private void addSnapshot(Connection connection, String id, long sequenceNr, int mostBytes)
      throws SQLException {
    insert(
        connection,
        "snapshot (persistence_id, sequence_number, created, snapshot_ser_id,"
            + " snapshot_ser_manifest, snapshot_payload)",
        id,
        sequenceNr,
        random.nextLong(1L << 41),
        STRING_SERIALIZER,
        "",
        text(mostBytes));
  }

  private void addState(Connection connection, String id, long offset) throws SQLException {
    insert(
        connection,
        "durable_state (global_offset, persistence_id, revision, state_serial_id,"
            + " state_serial_manifest, state_payload, tag, state_timestamp)",
        offset,
        id,
        random.nextLong(1, 100),
        STRING_SERIALIZER,
        "",
        text(200),
        random.nextInt(4) == 0 ? "" : TAGS.get(random.nextInt(TAGS.size())),
        random.nextLong(1L << 41));
  }

  /**
   * Deletes some or all events of an id as the JDBC plugin does: the row of the last deleted event
   * stays in the table and is marked as deleted.
   *
   * @return the sequence number up to which the events are deleted
   */
  long deleteEvents(String id) {
    String ofId = " WHERE persistence_id = '" + id + "'";
    List<String> numbers =
        database.sql("SELECT sequence_number FROM event_journal" + ofId + " ORDER BY 1 DESC");
    String to = numbers.get(random.nextBoolean() ? 0 : random.nextInt(numbers.size()));
    database.sql("DELETE FROM event_journal" + ofId + " AND sequence_number < " + to);
    database.sql("UPDATE event_journal SET deleted = TRUE" + ofId + " AND sequence_number = " + to);
    return Long.parseLong(to);
  }

  private long step() {
    return random.nextInt(10) == 0 ? random.nextInt(2, 6) : 1;
  }

  private byte[] text(int mostBytes) {
    StringBuilder text = new StringBuilder();
    random.ints(random.nextInt(mostBytes), 'a', 'z' + 1).forEach(text::appendCodePoint);
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static void insert(Connection connection, String table, @Nullable Object... values)
      throws SQLException {
    String sql = "INSERT INTO " + table + " VALUES (?" + ", ?".repeat(values.length - 1) + ")";
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      statement.executeUpdate();
    }
  }
}
