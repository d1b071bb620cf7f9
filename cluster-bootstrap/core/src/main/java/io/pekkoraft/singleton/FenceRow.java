package io.pekkoraft.singleton;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * The database row that stores the greatest fencing token seen for a name.
 *
 * <p>If a transaction has written data, it locks the row just before it commits. So when a
 * successor (an instance with a greater token) updates the row, the update either waits for that
 * commit or makes the commit fail. The row is not locked at the start of the transaction, because a
 * frozen instance could then block its successor, and a rollback to a savepoint could release the
 * lock.
 */
final class FenceRow {
  private static final int MAX_NAME_LENGTH = 255;
  private static final int CLAIM_TIMEOUT_SECONDS = 10;
  private static final String CREATE =
      "CREATE TABLE IF NOT EXISTS pekko_raft_fence (name VARCHAR(255) PRIMARY KEY, token BIGINT NOT"
          + " NULL)";
  private static final String FROM = " FROM pekko_raft_fence WHERE name = ?";
  private static final String SELECT = "SELECT token" + FROM;
  private static final String INSERT = "INSERT INTO pekko_raft_fence (token, name) VALUES (?, ?)";

  /**
   * Updates the row only if the new token is greater than the stored one, because a needless update
   * would make the current instance's repeatable-read transactions fail.
   */
  private static final String RAISE =
      "UPDATE pekko_raft_fence SET token = ? WHERE name = ? AND token < ?";

  /** The SQLSTATE codes with which PostgreSQL and H2 report a missing table. */
  private static final List<String> NO_TABLE = List.of("42P01", "42S02", "42S04");

  private static final List<String> EXISTS = List.of("23505", "42P07", "42710", "42S01");

  /**
   * The SQL for locking a row, and for asking whether the transaction has written. Only the
   * database knows whether a query or a procedure has written.
   */
  private enum Dialect {
    POSTGRESQL("txid_current_if_assigned() IS NOT NULL", " FOR SHARE"),
    H2(
        "(SELECT contains_uncommitted FROM information_schema.sessions"
            + " WHERE session_id = SESSION_ID())",
        " FOR UPDATE"), // H2 has no shared locks
    H2_BEFORE_VERSION_2("TRUE", " FOR UPDATE");

    final String hasWritten;
    final String lock;

    Dialect(String hasWritten, String lock) {
      this.hasWritten = hasWritten;
      this.lock = lock;
    }

    static Dialect of(DatabaseMetaData database) throws SQLException {
      String product = database.getDatabaseProductName();
      return switch (product) {
        case "PostgreSQL" -> POSTGRESQL;
        case "H2" -> database.getDatabaseMajorVersion() < 2 ? H2_BEFORE_VERSION_2 : H2;
        default ->
            throw new SQLFeatureNotSupportedException(
                "Fenced supports PostgreSQL and H2. With "
                    + product
                    + ", compare the token in your own statements (docs/singleton.md).");
      };
    }
  }

  private final String name;
  private final long token;
  private final Dialect dialect;
  private final Consumer<SQLException> onRefusal;

  private FenceRow(String name, long token, Dialect dialect, Consumer<SQLException> onRefusal) {
    this.name = name;
    this.token = token;
    this.dialect = dialect;
    this.onRefusal = onRefusal;
  }

  static void checkName(String name) {
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "The name must have 1 to " + MAX_NAME_LENGTH + " characters, but has " + name.length());
    }
  }

  /**
   * Stores the token, unless the row has a greater one.
   *
   * @param onRefusal called whenever this or a later check finds that the row does not contain this
   *     token
   */
  static FenceRow claim(
      DataSource source, String name, long token, Consumer<SQLException> onRefusal)
      throws SQLException {
    checkName(name);
    try (Connection connection = source.getConnection()) {
      FenceRow row = new FenceRow(name, token, Dialect.of(connection.getMetaData()), onRefusal);
      boolean autoCommit = connection.getAutoCommit();
      int isolation = connection.getTransactionIsolation();
      connection.setAutoCommit(true);
      connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
      try {
        row.store(connection);
        row.compare(connection, "");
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
      // H2 has its own lock timeout, and would apply a query timeout to the whole session.
      if (dialect == Dialect.POSTGRESQL) {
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
   * Throws unless the row has this token. If the transaction has written, the row is locked until
   * the transaction ends. Readers skip the lock, because in PostgreSQL locking a row is a write.
   *
   * @param hasUpdated whether the application has run an update. If so, there is usually no need to
   *     ask the database whether the transaction has written
   */
  void check(Connection connection, boolean hasUpdated) throws SQLException {
    // On a read-only connection, first ask the database whether the transaction has written. A
    // read-only transaction is not allowed to lock rows. But if the driver is set to ignore
    // setReadOnly, the transaction can have written, and then needs the lock.
    if ((hasUpdated && !connection.isReadOnly()) || compare(connection, "")) {
      compare(connection, dialect.lock);
    }
  }

  /**
   * Whether the transaction may have written through a Blob or Clob. Always false for H2, which
   * does not allow such writes.
   */
  boolean mayHaveWrittenLargeObject(Connection connection) throws SQLException {
    if (dialect != Dialect.POSTGRESQL) {
      return false;
    }
    try (Statement statement = connection.createStatement();
        ResultSet answer = statement.executeQuery("SELECT " + dialect.hasWritten)) {
      return answer.next() && answer.getBoolean(1);
    }
  }

  /** Throws unless the row has this token, and returns whether the transaction has written. */
  private boolean compare(Connection connection, String lock) throws SQLException {
    String hasWritten = lock.isEmpty() ? dialect.hasWritten : "TRUE";
    try (PreparedStatement statement =
        connection.prepareStatement("SELECT token, " + hasWritten + FROM + lock)) {
      statement.setString(1, name);
      try (ResultSet row = statement.executeQuery()) {
        if (!row.next() || row.getLong(1) < token) {
          throw refusal(
              new SQLException(
                  "The table pekko_raft_fence has lost the token of '"
                      + name
                      + "', for example by a restore. Restart the instance, so that it records its"
                      + " token again."));
        }
        if (row.getLong(1) > token) {
          throw refusal(new StaleTokenException(name, token, row.getLong(1)));
        }
        return row.getBoolean(2);
      }
    }
  }

  private SQLException refusal(SQLException cause) {
    onRefusal.accept(cause);
    return cause;
  }
}
