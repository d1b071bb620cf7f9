package io.pekkoraft.journal.migration;

import com.typesafe.config.Config;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool.PoolInitializationException;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.jdbc.db.SlickDatabase;
import org.apache.pekko.persistence.jdbc.db.SlickExtension;
import org.apache.pekko.persistence.jdbc.db.SlickExtensionImpl;
import org.jspecify.annotations.Nullable;
import slick.jdbc.hikaricp.HikariCPJdbcDataSource;

/**
 * Runs SQL against the database of a pekko-persistence-jdbc plug-in. The connections, table names
 * and column names come from the plug-in's configuration. In a statement, the placeholders {@code
 * <table>} and {@code <table.column>} are keys of that configuration, and {@code <.column>} refers
 * to the plug-in's main table.
 */
final class JdbcTables implements AutoCloseable {
  private static final Pattern NAME = Pattern.compile("<(\\w*)(?:\\.(\\w+))?>");

  interface RowReader {
    void read(ResultSet row) throws SQLException;
  }

  interface ItemWriter {
    void write(JdbcBatch batch, Item item) throws SQLException;
  }

  private final SlickDatabase database;
  private final Config tables;
  private final String mainTable;
  private final Map<String, String> statements = new HashMap<>();

  JdbcTables(ActorSystem<?> system, Config plugin, String mainTable) {
    this.database = ((SlickExtensionImpl) SlickExtension.get(system)).database(plugin);
    this.tables = plugin.getConfig("tables");
    this.mainTable = mainTable;
  }

  /** Fails if the database or the main table is missing. */
  void check(String pluginId) {
    Object source = database.database().source();
    if (source.getClass().getName().equals("slick.jdbc.hikaricp.HikariCPJdbcDataSource")) {
      Hikari.connectOnce(pluginId, ((HikariCPJdbcDataSource) source).hconf());
    }
    query("SELECT 1 FROM <" + mainTable + "> WHERE 1 = 0", 1, row -> {});
  }

  /** A separate class, because an application may exclude HikariCP from its class path. */
  private static final class Hikari {
    /**
     * Tries to connect, and fails at once if it cannot. The plug-in's own pool would retry silently
     * for minutes.
     */
    static void connectOnce(String pluginId, HikariConfig pool) {
      HikariConfig once = new HikariConfig();
      pool.copyStateTo(once);
      once.setInitializationFailTimeout(1);
      once.setMinimumIdle(0);
      once.setRegisterMbeans(false);
      try {
        new HikariDataSource(once).close();
      } catch (PoolInitializationException failed) {
        throw Blocking.failure(
            "connect with the URL, user and password of " + pluginId,
            Objects.requireNonNullElse(failed.getCause(), failed));
      }
    }
  }

  /** Reads through a cursor, which keeps only {@code fetched} rows in memory at a time. */
  void query(String select, int fetched, RowReader reader) {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      boolean isMySql = connection.getMetaData().getDriverName().startsWith("MySQL");
      statement.setFetchSize(isMySql ? Integer.MIN_VALUE : fetched); // makes MySQL stream rows
      try (ResultSet rows = statement.executeQuery(sql(select))) {
        while (rows.next()) {
          reader.read(rows);
        }
      }
      connection.rollback();
    } catch (SQLException failed) {
      throw Blocking.failure("read the table " + sql("<" + mainTable + ">"), failed);
    }
  }

  /**
   * Evaluates an SQL aggregate such as {@code COUNT(*)} over the main table. Returns 0 if the table
   * is empty.
   */
  long number(String aggregate) {
    AtomicLong result = new AtomicLong();
    query(
        "SELECT " + aggregate + " FROM <" + mainTable + ">", 1, row -> result.set(row.getLong(1)));
    return result.get();
  }

  /**
   * Returns the highest number in a column of the main table, among the rows of one persistence id.
   */
  OptionalLong highest(String column, String id) {
    String select =
        "SELECT MAX(" + column + ") FROM <" + mainTable + "> WHERE <.persistenceId> = ?";
    try (Connection connection = connect();
        PreparedStatement statement = connection.prepareStatement(sql(select))) {
      statement.setString(1, id);
      OptionalLong highest;
      try (ResultSet row = statement.executeQuery()) {
        long number = row.next() ? row.getLong(1) : 0;
        highest = row.wasNull() ? OptionalLong.empty() : OptionalLong.of(number);
      }
      connection.rollback();
      return highest;
    } catch (SQLException failed) {
      throw Blocking.failure("read the table " + sql("<" + mainTable + ">"), failed);
    }
  }

  long rows() {
    return number("COUNT(*)");
  }

  /**
   * Inserts one row per item into the main table. If the table already has n rows, the first n
   * items are skipped. The caller has checked that those rows match those items.
   */
  void insertRest(Items items, ItemWriter writer) {
    Items rest = items.range(rows(), Long.MAX_VALUE);
    try (Connection connection = connect();
        JdbcBatch batch = new JdbcBatch(connection, this::sql)) {
      rest.forEach(item -> insert(batch, item, writer));
      batch.commit();
    } catch (SQLException failed) {
      throw Blocking.failure("write the table " + sql("<" + mainTable + ">"), failed);
    }
  }

  private static void insert(JdbcBatch batch, Item item, ItemWriter writer) {
    try {
      writer.write(batch, item);
      batch.endItem();
    } catch (SQLException failed) {
      throw Blocking.failure("export the batch that ends with " + item.name(), failed);
    }
  }

  /** Reads a serializer id, a manifest and bytes from three consecutive columns. */
  static Optional<SerializedValue> value(ResultSet row, int first) throws SQLException {
    int serializer = row.getInt(first);
    String manifest = text(row, first + 1);
    return Optional.ofNullable(row.getBytes(first + 2))
        .map(bytes -> new SerializedValue(serializer, manifest, bytes));
  }

  static String text(ResultSet row, int column) throws SQLException {
    return Objects.requireNonNullElse(row.getString(column), "");
  }

  private Connection connect() throws SQLException {
    Connection connection = database.database().source().createConnection();
    connection.setAutoCommit(false);
    return connection;
  }

  private String sql(String template) {
    return statements.computeIfAbsent(
        template,
        absent ->
            NAME.matcher(template)
                .replaceAll(key -> Matcher.quoteReplacement(name(key.group(1), key.group(2)))));
  }

  private String name(String tableKey, @Nullable String column) {
    Config table = tables.getConfig(tableKey.isEmpty() ? mainTable : tableKey);
    if (column != null) {
      return quote(table.getString("columnNames." + column));
    }
    String schema = table.hasPath("schemaName") ? table.getString("schemaName").strip() : "";
    return (schema.isEmpty() ? "" : quote(schema) + ".") + quote(table.getString("tableName"));
  }

  private String quote(String name) {
    return database.profile().quoteIdentifier(name);
  }

  @Override
  public void close() {
    if (database.allowShutdown()) {
      database.database().close();
    }
  }
}
