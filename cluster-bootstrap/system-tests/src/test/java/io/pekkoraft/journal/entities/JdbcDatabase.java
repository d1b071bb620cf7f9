package io.pekkoraft.journal.entities;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.projection.jdbc.JdbcSession;

/**
 * A new database with the tables of pekko-persistence-jdbc. It is H2, unless {@code
 * -Draft.migration.postgresql=jdbc:postgresql://127.0.0.1:5432/%s?user=test} names a PostgreSQL
 * server. The tests create many databases on that server, and its driver must be on the class path.
 */
final class JdbcDatabase {
  private static final String SERVER = System.getProperty("raft.migration.postgresql", "");
  private static final boolean IS_H2 = SERVER.isEmpty();

  private final String url;

  JdbcDatabase() throws IOException {
    String name = "d" + UUID.randomUUID().toString().replace("-", "");
    url =
        (IS_H2 ? "jdbc:h2:mem:%s;DATABASE_TO_UPPER=false;DB_CLOSE_DELAY=-1" : SERVER)
            .replace("%s", name);
    if (!IS_H2) {
      run(SERVER.replace("%s", "postgres"), "CREATE DATABASE " + name);
    }
    String schema = "/schema/%1$s/%1$s-create-schema.sql".formatted(IS_H2 ? "h2" : "postgres");
    try (var in = Objects.requireNonNull(getClass().getResourceAsStream(schema))) {
      sql(new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("CONCURRENTLY", ""));
    }
  }

  /** Settings that make the plug-ins available. */
  String config() {
    return """
    pekko-persistence-jdbc.shared-databases.slick {
      profile = "slick.jdbc.%sProfile$"
      db { url = "%s", numThreads = 3, maxConnections = 3, minConnections = 1 }
    }
    jdbc-journal.use-shared-db = slick
    jdbc-journal.circuit-breaker.call-timeout = 90 s
    jdbc-journal.recovery-event-timeout = 90 s
    jdbc-snapshot-store.use-shared-db = slick
    jdbc-snapshot-store.circuit-breaker.call-timeout = 90 s
    jdbc-read-journal.use-shared-db = slick
    jdbc-durable-state-store.use-shared-db = slick
    pekko.projection.jdbc.dialect = %s-dialect
    pekko.projection.jdbc.blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 2
    """
        .formatted(IS_H2 ? "H2" : "Postgres", url, IS_H2 ? "h2" : "postgres");
  }

  /** Settings of an application that stores its entities here. */
  String asDefault() {
    return config()
        + """
        pekko.persistence.journal.plugin = jdbc-journal
        pekko.persistence.snapshot-store.plugin = jdbc-snapshot-store
        pekko.persistence.state.plugin = jdbc-durable-state-store
        """;
  }

  /**
   * Adds events that are strings, with metadata and two tags. {@code id}, {@code number} and {@code
   * text} are SQL expressions. They may use the column {@code n}, which runs from 1 to {@code
   * count}.
   */
  void addEvents(int count, String id, String number, String text) {
    sql(
        """
        INSERT INTO event_journal (persistence_id, sequence_number, writer, write_timestamp,
          adapter_manifest, event_ser_id, event_ser_manifest, event_payload,
          meta_ser_id, meta_ser_manifest, meta_payload)
        SELECT %s, %s, 'bulk', 1000 + n, 'v1', 20, '', %s, 20, '', %s FROM %s(1, %d) r(n) ORDER BY n;
        INSERT INTO event_tag SELECT ordering, t FROM event_journal, (VALUES ('x'), ('y')) v(t)
        WHERE writer = 'bulk' AND NOT EXISTS (SELECT 1 FROM event_tag WHERE event_id = ordering)
        """
            .formatted(
                id,
                number,
                bytes(text),
                bytes("'meta'"),
                IS_H2 ? "SYSTEM_RANGE" : "generate_series",
                count));
  }

  /** Wraps an SQL text expression so that it yields UTF-8 bytes. */
  static String bytes(String text) {
    return (IS_H2 ? "STRINGTOUTF8(%s)" : "convert_to(%s, 'UTF8')").replace("%s", text);
  }

  /** Returns the rows, each with its columns joined by spaces. */
  List<String> sql(String sql) {
    return run(url, sql);
  }

  private static List<String> run(String url, String sql) {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      List<String> lines = new ArrayList<>();
      if (statement.execute(sql)) {
        ResultSet rows = statement.getResultSet();
        while (rows.next()) {
          List<String> columns = new ArrayList<>();
          for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
            columns.add(rows.getString(i));
          }
          lines.add(String.join(" ", columns));
        }
      }
      return lines;
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
  }

  Session session() {
    try {
      Connection connection = DriverManager.getConnection(url);
      connection.setAutoCommit(false);
      return new Session(connection);
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
  }

  record Session(Connection connection) implements JdbcSession {
    @Override
    public <R> R withConnection(Function<Connection, R> work) throws Exception {
      return work.apply(connection);
    }

    @Override
    public void commit() throws SQLException {
      connection.commit();
    }

    @Override
    public void rollback() throws SQLException {
      connection.rollback();
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }
}
