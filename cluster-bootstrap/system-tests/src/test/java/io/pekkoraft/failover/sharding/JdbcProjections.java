package io.pekkoraft.failover.sharding;

import com.zaxxer.hikari.HikariDataSource;
import io.pekkoraft.failover.Report;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.singleton.Fenced;
import io.pekkoraft.testing.Waiting;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.function.IntFunction;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;

/**
 * Pekko's exactly-once projections on PostgreSQL. Each instance copies the events of one {@link
 * Tally} into a table without a unique key, so an event that is committed twice appears as two
 * rows.
 */
final class JdbcProjections {
  static final String STOCK = "stock";

  /**
   * Fenced projections need the coordination group, so they do not run with the Split Brain
   * Resolver.
   */
  static final String FENCED = "fenced";

  static final int INSTANCES = 3;
  static final String SETTINGS =
      """
      pekko.projection.jdbc.dialect = postgres-dialect
      pekko.projection.jdbc.blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 8
      """;

  /**
   * The duration of each transaction. It is longer than the time between two events, so that a
   * transaction is running whenever a fault begins.
   */
  static final Duration TRANSACTION = Duration.ofMillis(500);

  private record Session(Connection connection) implements JdbcSession {
    static Session open(DataSource source) {
      try {
        Connection connection = source.getConnection();
        connection.setAutoCommit(false);
        return new Session(connection);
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

  private static final class Copy extends JdbcHandler<EventEnvelope<String>, Session> {
    private final ProjectionId id;

    Copy(ProjectionId id) {
      this.id = id;
    }

    @Override
    public void process(Session session, EventEnvelope<String> envelope) throws SQLException {
      try (PreparedStatement insert =
          session.connection().prepareStatement("INSERT INTO handled VALUES (?, ?)")) {
        insert.setString(1, id.name());
        insert.setString(2, envelope.event());
        insert.executeUpdate();
      }
      Report.say("handling", id.name(), id.key());
      Waiting.letPass(TRANSACTION);
    }
  }

  private final ActorSystem<?> system;
  private final HikariDataSource pool = new HikariDataSource();

  private JdbcProjections(ActorSystem<?> system, String url) {
    this.system = system;
    pool.setJdbcUrl(url);
    pool.setMinimumIdle(1);
  }

  static void start(ActorSystem<?> system, String url) throws SQLException {
    JdbcProjections projections = new JdbcProjections(system, url);
    projections.createTables();
    projections.start(STOCK, number -> projections.create(STOCK, number, projections.pool));
    if (system.settings().config().getString("pekko-raft.downing.mode").equals("on")) {
      projections.start(
          FENCED,
          number ->
              Fenced.withDataSource(
                  projections.pool,
                  FENCED + number,
                  fenced -> projections.create(FENCED, number, fenced)));
    }
  }

  private void start(String name, IntFunction<Behavior<ProjectionBehavior.Command>> factory) {
    ShardedDaemonProcess.get(system)
        .init(
            ProjectionBehavior.Command.class,
            name,
            INSTANCES,
            factory,
            ProjectionBehavior.stopMessage());
  }

  /** Returns a query that counts the duplicate rows written by the projections of this name. */
  static String repeatedEvents(String name) {
    return "SELECT count(*) - count(DISTINCT event) FROM handled WHERE projection = '%s'"
        .formatted(name);
  }

  private void createTables() throws SQLException {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("SELECT pg_advisory_lock(1)"); // all nodes run this at the same time
      statement.execute("CREATE TABLE IF NOT EXISTS handled (projection TEXT, event TEXT)");
      JdbcProjection.createTablesIfNotExists(() -> Session.open(pool), system)
          .toCompletableFuture()
          .join();
      statement.execute("SELECT pg_advisory_unlock(1)");
    }
  }

  private Behavior<ProjectionBehavior.Command> create(String name, int number, DataSource source) {
    ProjectionId id = ProjectionId.of(name, Integer.toString(number));
    int slice =
        Persistence.get(system).sliceForPersistenceId(PersistenceId.of(Tally.TYPE, id.key()).id());
    return ProjectionBehavior.create(
        JdbcProjection.exactlyOnce(
            id,
            EventSourcedProvider.<String>eventsBySlices(
                system, RaftReadJournal.IDENTIFIER, Tally.TYPE, slice, slice),
            () -> Session.open(source),
            () -> new Copy(id),
            system));
  }
}
