package io.pekkoraft.singleton;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.List;
import javax.sql.DataSource;

/**
 * The database row with the greatest token of a singleton.
 *
 * <p>A transaction locks the row just before it commits. So a successor's update of the row either
 * waits for that commit, or makes it fail. A lock from the start of the transaction would let a
 * frozen instance hold up its successor, and a rollback to a savepoint could release it.
 */
final class FenceRow {
  private static final int MAX_NAME_LENGTH = 255;
  private static final int CLAIM_TIMEOUT_SECONDS = 10;
  private static final String CREATE =
      "CREATE TABLE IF NOT EXISTS pekko_raft_fence (name VARCHAR(255) PRIMARY KEY, token BIGINT NOT"
          + " NULL)";
  private static final String SELECT = "SELECT token FROM pekko_raft_fence WHERE name = ?";
  private static final String INSERT = "INSERT INTO pekko_raft_fence (token, name) VALUES (?, ?)";

  /** A needless update would make the present instance's repeatable-read transactions fail. */
  private static final String RAISE =
      "UPDATE pekko_raft_fence SET token = ? WHERE name = ? AND token < ?";

  /** SQL states of PostgreSQL and H2. */
  private static final List<String> NO_TABLE = List.of("42P01", "42S02", "42S04");

  private static final List<String> EXISTS = List.of("23505", "42P07", "42710", "42S01");

  private final String name;
  private final long token;
  private final boolean postgresql;

  private FenceRow(String name, long token, boolean postgresql) {
    this.name = name;
    this.token = token;
    this.postgresql = postgresql;
  }

  /** Stores the token, unless the row has a greater one. */
  static FenceRow claim(DataSource source, String name, long token) throws SQLException {
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "The name must have 1 to " + MAX_NAME_LENGTH + " characters, but has " + name.length());
    }
    try (Connection connection = source.getConnection()) {
      String product = connection.getMetaData().getDatabaseProductName();
      if (!product.equals("PostgreSQL") && !product.equals("H2")) {
        throw new SQLFeatureNotSupportedException(
            "Fenced supports PostgreSQL and H2. With "
                + product
                + ", compare the token in your own statements (docs/singleton.md).");
      }
      FenceRow row = new FenceRow(name, token, product.equals("PostgreSQL"));
      boolean autoCommit = connection.getAutoCommit();
      int isolation = connection.getTransactionIsolation();
      connection.setAutoCommit(true);
      connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
      try {
        row.store(connection);
        row.compare(connection, SELECT);
      } finally {
        if (!connection.isClosed()) {
          connection.setTransactionIsolation(isolation);
          connection.setAutoCommit(autoCommit);
        }
      }
      return row;
    }
  }

  private void store(Connection connection) throws SQLException {
    try {
      if (exists(connection)) {
        write(connection, RAISE);
        return;
      }
    } catch (SQLException failure) {
      tolerate(NO_TABLE, failure);
      try (Statement statement = connection.createStatement()) {
        statement.execute(CREATE);
      } catch (SQLException race) {
        tolerate(EXISTS, race);
      }
    }
    try {
      write(connection, INSERT);
    } catch (SQLException race) {
      tolerate(EXISTS, race);
      write(connection, RAISE);
    }
  }

  private boolean exists(Connection connection) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(SELECT)) {
      statement.setString(1, name);
      try (ResultSet row = statement.executeQuery()) {
        return row.next();
      }
    }
  }

  private static void tolerate(List<String> states, SQLException failure) throws SQLException {
    if (failure.getSQLState() == null || !states.contains(failure.getSQLState())) {
      throw failure;
    }
  }

  private void write(Connection connection, String sql) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      if (postgresql) { // H2 has a lock timeout, and would keep this one for the whole session
        statement.setQueryTimeout(CLAIM_TIMEOUT_SECONDS);
      }
      statement.setLong(1, token);
      statement.setString(2, name);
      if (sql.equals(RAISE)) {
        statement.setLong(3, token);
      }
      statement.executeUpdate();
    }
  }

  /**
   * Throws unless the row has this token, and keeps it from changing until the transaction ends.
   */
  void check(Connection connection) throws SQLException {
    if (!postgresql) {
      compare(connection, SELECT + " FOR UPDATE"); // H2 has no shared locks
    } else if (connection.isReadOnly() && !hasWritten(connection)) {
      compare(connection, SELECT); // a read-only transaction may not lock rows
    } else {
      compare(connection, SELECT + " FOR SHARE");
    }
  }

  /** Whether the transaction may have written through a large object, which H2 does not allow. */
  boolean mayHaveWrittenLargeObject(Connection connection) throws SQLException {
    return postgresql && hasWritten(connection);
  }

  /** Asks PostgreSQL itself, because its driver can be set to ignore {@code setReadOnly}. */
  private static boolean hasWritten(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet id = statement.executeQuery("SELECT txid_current_if_assigned()")) {
      return id.next() && id.getObject(1) != null;
    }
  }

  private void compare(Connection connection, String sql) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setString(1, name);
      try (ResultSet row = statement.executeQuery()) {
        if (!row.next() || row.getLong(1) < token) {
          throw new SQLException(
              "The table pekko_raft_fence has lost the token of '"
                  + name
                  + "', for example by a restore. Restart the instance, so that it calls"
                  + " Fenced.dataSource again.");
        }
        if (row.getLong(1) > token) {
          throw new StaleTokenException(name, token, row.getLong(1));
        }
      }
    }
  }
}
