package io.pekkoraft.singleton;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;

/**
 * A read model in H2, with the session and the handler that a standard JDBC projection needs to
 * fill it. For PostgreSQL, pass {@code -Draft.fenced.url=jdbc:postgresql://...} with a database
 * whose tables may be dropped.
 */
final class SalesDatabase implements AutoCloseable {
  private static final String URL =
      System.getProperty("raft.fenced.url", "jdbc:h2:mem:sales;LOCK_TIMEOUT=30000");

  static final String SETTINGS =
      """
      pekko.projection.jdbc {
        dialect = %s
        use-dispatcher = pekko.actor.default-blocking-io-dispatcher
      }
      """
          .formatted(URL.startsWith("jdbc:h2") ? "h2-dialect" : "postgres-dialect");

  final HikariDataSource pool = new HikariDataSource();

  SalesDatabase() {
    pool.setJdbcUrl(URL);
    run("DROP TABLE IF EXISTS sale, pekko_raft_fence, pekko_projection_offset_store");
    run("CREATE TABLE sale (id SERIAL, item VARCHAR)");
  }

  void run(String sql) {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      // The first timeout starts a thread of PostgreSQL's driver, which no simulated process may
      // do.
      statement.setQueryTimeout(60);
      statement.execute(sql);
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
  }

  List<String> sales() {
    List<String> items = new ArrayList<>();
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT item FROM sale ORDER BY id")) {
      while (rows.next()) {
        items.add(rows.getString(1));
      }
    } catch (SQLException failure) {
      throw new IllegalStateException(failure);
    }
    return items;
  }

  @Override
  public void close() {
    pool.close();
  }

  static final class Session implements JdbcSession {
    private final Connection connection;

    Session(DataSource source) {
      try {
        connection = source.getConnection();
        connection.setAutoCommit(false);
      } catch (SQLException failure) {
        throw new IllegalStateException(failure);
      }
    }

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

  static final class InsertSale extends JdbcHandler<EventEnvelope<String>, Session> {
    @Override
    public void process(Session session, EventEnvelope<String> envelope) throws SQLException {
      try (PreparedStatement insert =
          session.connection.prepareStatement("INSERT INTO sale (item) VALUES (?)")) {
        insert.setString(1, envelope.event());
        insert.executeUpdate();
      }
    }
  }
}
