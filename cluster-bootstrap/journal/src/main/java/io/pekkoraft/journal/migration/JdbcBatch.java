package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.protocol.SerializedValue;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Collects the rows of several items, and inserts them in one transaction. */
final class JdbcBatch implements AutoCloseable {
  private static final int MAX_ITEMS = 1000;
  private static final int MAX_BYTES = 4 << 20;

  private final Connection connection;
  private final UnaryOperator<String> toSql;

  /** Statements run in the order of their first use, so events are inserted before their tags. */
  private final Map<String, PreparedStatement> statements = new LinkedHashMap<>();

  private int items;
  private long bytes;

  JdbcBatch(Connection connection, UnaryOperator<String> toSql) {
    this.connection = connection;
    this.toSql = toSql;
  }

  /**
   * Adds a row to the batch. A parameter of type {@code Optional<SerializedValue>} fills three
   * columns: the serializer id, the manifest and the bytes.
   */
  void add(String insert, Object... parameters) throws SQLException {
    PreparedStatement statement = statements.get(insert);
    if (statement == null) {
      statement = connection.prepareStatement(toSql.apply(insert));
      statements.put(insert, statement);
    }
    int index = 0;
    for (Object parameter : parameters) {
      if (!(parameter instanceof Optional<?> optional)) {
        statement.setObject(++index, parameter);
      } else if (optional.orElse(null) instanceof SerializedValue value) {
        statement.setInt(++index, value.serializerId());
        statement.setString(++index, value.manifest());
        statement.setBytes(++index, value.bytes());
        bytes += value.bytes().length;
      } else {
        statement.setNull(++index, Types.INTEGER);
        statement.setNull(++index, Types.VARCHAR);
        statement.setNull(++index, Types.VARBINARY);
      }
    }
    statement.addBatch();
  }

  /** Commits if the batch is full. */
  void endItem() throws SQLException {
    if (++items == MAX_ITEMS || bytes >= MAX_BYTES) {
      commit();
    }
  }

  void commit() throws SQLException {
    for (PreparedStatement statement : statements.values()) {
      statement.executeBatch();
    }
    connection.commit();
    items = 0;
    bytes = 0;
  }

  @Override
  public void close() throws SQLException {
    // Roll back explicitly. Some drivers commit when the connection closes, which could store an
    // event without its tags.
    connection.rollback();
    for (PreparedStatement statement : statements.values()) {
      statement.close();
    }
  }
}
