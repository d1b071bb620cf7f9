package io.pekkoraft.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Blob;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@link Fenced} with the H2 database. For PostgreSQL, pass {@code
 * -Draft.fenced.url=jdbc:postgresql://...} with a database whose tables may be dropped.
 */
@Tag("slow")
public class FencedTest {
  private static final String INSERT = "INSERT INTO invoice VALUES (1)";
  private final HikariDataSource pool = new HikariDataSource();

  @BeforeEach
  void createTables() throws SQLException {
    pool.setJdbcUrl(System.getProperty("raft.fenced.url", "jdbc:h2:mem:fenced;LOCK_TIMEOUT=30000"));
    pool.setMaximumPoolSize(3);
    run(pool, "DROP TABLE IF EXISTS invoice, pekko_raft_fence");
    run(pool, "CREATE TABLE invoice (id INT PRIMARY KEY)");
  }

  @AfterEach
  void closePool() {
    pool.close();
  }

  private DataSource instance(long value) throws SQLException {
    FencingToken token = new FencingToken(value);
    // docs: begin fenced
    DataSource fenced = Fenced.dataSource(pool, "invoice-numbers", token);
    // docs: end
    return fenced;
  }

  private static void run(DataSource source, String sql) throws SQLException {
    try (Connection connection = source.getConnection()) {
      connection.createStatement().execute(sql);
    }
  }

  private static int invoices(DataSource source) throws SQLException {
    try (Connection connection = source.getConnection();
        Statement statement = connection.createStatement()) {
      statement.setFetchSize(1);
      ResultSet rows = statement.executeQuery("SELECT id FROM invoice");
      int count = 0;
      while (rows.next()) {
        count++;
      }
      return count;
    }
  }

  private static Connection begin(DataSource source, int isolation, int id) throws SQLException {
    Connection connection = source.getConnection();
    connection.setTransactionIsolation(isolation);
    connection.setAutoCommit(false);
    connection.createStatement().execute("INSERT INTO invoice VALUES (" + id + ")");
    return connection;
  }

  @Test
  void a_singleton_whose_token_the_database_refuses_is_given_up() throws SQLException {
    ScriptedSession session = new ScriptedSession();
    List<FencingToken> tokens = new ArrayList<>();
    RaftSingletonActor<Object> singleton =
        RaftSingletonActor.of(
            token -> {
              tokens.add(token);
              return Behaviors.ignore();
            },
            "one");
    try (ApplicationCluster cluster = ApplicationTestKit.of(system -> {}).processes(1).start()) {
      var unused =
          cluster.on(
              "a", system -> new RaftSingleton(system, session, () -> false).init(singleton));
      session.hold("singleton/one", 1);
      cluster.machine("a").run(() -> session.offered("singleton/one").assigned(1));
      cluster.elapse(Duration.ofMinutes(1));
      DataSource own = Fenced.dataSource(pool, "invoice-numbers", tokens.get(0));
      instance(2);
      assertThat(session.released).isEmpty();

      cluster
          .machine("a")
          .run(() ->
              assertThatThrownBy(() -> run(own, INSERT)).isInstanceOf(StaleTokenException.class));

      cluster.elapse(Duration.ofMillis(100));
      assertThat(session.released).containsExactly(1L);
    }
  }

  private interface Work {
    void on(Connection connection) throws SQLException;
  }

  private static Named<Work> way(String name, Work work) {
    return Named.of(name, work);
  }

  private static Named<Work> ending(String name, Work end) {
    return way(
        name,
        c -> {
          c.setAutoCommit(false);
          c.createStatement().execute(INSERT);
          end.on(c);
        });
  }

  static Stream<Named<Work>> waysToCommit() {
    return Stream.of(
        way("auto-commit", c -> c.prepareStatement(INSERT).executeUpdate()),
        way(
            "batch",
            c -> {
              Statement batch = c.createStatement();
              batch.addBatch(INSERT);
              batch.executeBatch();
            }),
        ending("commit", Connection::commit),
        ending("return to auto-commit", c -> c.setAutoCommit(true)),
        ending(
            "savepoint",
            c -> {
              Savepoint point = c.setSavepoint();
              c.createStatement().execute("DELETE FROM invoice");
              c.rollback(point);
              c.setAutoCommit(true);
            }),
        ending("statement", c -> c.createStatement().getConnection().commit()),
        ending(
            "result set",
            c ->
                c.createStatement()
                    .executeQuery("SELECT 1")
                    .getStatement()
                    .getConnection()
                    .commit()),
        ending("metadata", c -> c.getMetaData().getConnection().commit()),
        ending("unwrap", c -> c.unwrap(Connection.class).commit()));
  }

  @ParameterizedTest
  @MethodSource("waysToCommit")
  void only_the_latest_instance_commits(Work work) throws SQLException {
    try (Connection old = instance(1).getConnection();
        Connection latest = instance(2).getConnection()) {
      assertThatThrownBy(() -> work.on(old)).isInstanceOf(StaleTokenException.class);
      assertThat(invoices(pool)).isZero();
      work.on(latest);
      assertThat(invoices(pool)).isOne();
    }
  }

  static IntStream isolationLevels() {
    return IntStream.of(
        Connection.TRANSACTION_READ_UNCOMMITTED,
        Connection.TRANSACTION_READ_COMMITTED,
        Connection.TRANSACTION_REPEATABLE_READ,
        Connection.TRANSACTION_SERIALIZABLE);
  }

  @ParameterizedTest
  @MethodSource("isolationLevels")
  void an_open_transaction_of_a_frozen_instance_neither_delays_the_successor_nor_commits(int level)
      throws SQLException {
    try (Connection frozen = begin(instance(1), level, 1)) {
      frozen.createStatement().execute("SELECT * FROM pekko_raft_fence"); // takes a DB snapshot
      instance(2);
      assertThatThrownBy(() -> frozen.setTransactionIsolation(level))
          .hasMessageContaining("roll back");
      assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
      frozen.setAutoCommit(true);
    }
    assertThat(invoices(pool)).isZero();
  }

  @ParameterizedTest
  @MethodSource("isolationLevels")
  void transactions_of_one_instance_do_not_conflict(int level) throws SQLException {
    DataSource source = instance(1);
    try (Connection one = begin(source, level, 1);
        Connection other = begin(source, level, 2)) {
      one.commit();
      other.commit();
    }
    assertThat(invoices(source)).isEqualTo(2);
  }

  @ParameterizedTest
  @MethodSource("isolationLevels")
  void opening_a_data_source_with_a_stale_or_equal_token_does_not_disturb_the_present_instance(
      int level) throws SQLException {
    try (Connection present = begin(instance(2), level, 1)) {
      present.createStatement().execute("SELECT * FROM pekko_raft_fence"); // takes a DB snapshot
      assertThatThrownBy(() -> instance(1)).isInstanceOf(StaleTokenException.class);
      instance(2);
      present.commit();
    }
    assertThat(invoices(pool)).isOne();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_write_through_a_large_object_is_fenced(boolean isStale) throws SQLException {
    assumeTrue(pool.getJdbcUrl().contains("postgresql"), "H2 cannot change a stored large object");
    try (Connection connection = instance(1).getConnection()) {
      connection.setAutoCommit(false);
      ResultSet row = connection.createStatement().executeQuery("SELECT lo_from_bytea(0, 'a')");
      assertThat(row.next()).isTrue();
      String drop = "SELECT lo_unlink(" + row.getLong(1) + ")";
      Blob blob = row.getBlob(1);
      connection.commit();
      blob.setBytes(1, new byte[] {'b'});

      if (isStale) {
        instance(2);
        assertThatThrownBy(() -> connection.setAutoCommit(true))
            .isInstanceOf(StaleTokenException.class);
      }
      connection.setAutoCommit(true);
      run(pool, drop);
    }
  }

  /**
   * A driver may treat {@code setReadOnly} as a hint, and let the transaction write. So the token's
   * row must be locked even if the connection is read-only.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_token_is_locked_between_the_check_and_the_commit(boolean readOnlyHint)
      throws SQLException {
    FenceRow row = FenceRow.claim(pool, "name", 1, refusal -> {});
    String lock = "SELECT * FROM pekko_raft_fence FOR UPDATE NOWAIT";
    try (Connection frozen = begin(pool, Connection.TRANSACTION_READ_COMMITTED, 1)) {
      run(pool, lock);
      InvocationHandler driver =
          (self, method, arguments) ->
              method.getName().equals("isReadOnly")
                  ? readOnlyHint
                  : method.invoke(frozen, arguments);
      row.check(proxy(Connection.class, driver), true);
      assertThatThrownBy(() -> run(pool, lock)).hasMessageContaining("lock");
    }
  }

  /**
   * Returns a data source that, before each commit, records whether the row with the fencing token
   * is locked.
   */
  private DataSource reportingLocks(List<Boolean> locked) {
    return proxy(
        DataSource.class,
        (source, getConnection, none) -> {
          Connection connection = pool.getConnection();
          return proxy(
              Connection.class,
              (self, method, arguments) -> {
                if (method.getName().equals("commit")) {
                  String lock = "SELECT * FROM pekko_raft_fence FOR UPDATE NOWAIT";
                  locked.add(catchThrowable(() -> run(pool, lock)) != null);
                }
                return method.invoke(connection, arguments);
              });
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(FencedTest.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Implements the SQL function {@code add_invoice} in H2. */
  public static int insert(Connection connection) throws SQLException {
    return connection.createStatement().executeUpdate(INSERT);
  }

  private static boolean isH2(Connection connection) throws SQLException {
    return connection.getMetaData().getDatabaseProductName().equals("H2");
  }

  static Stream<Named<Work>> waysToWrite() {
    return Stream.of(
        way("update", c -> c.createStatement().executeUpdate(INSERT)),
        way("execute", c -> c.createStatement().execute(INSERT)),
        way(
            "query that inserts",
            c ->
                c.createStatement()
                    .executeQuery(
                        isH2(c)
                            ? "SELECT id FROM FINAL TABLE (" + INSERT + ")"
                            : INSERT + " RETURNING id")),
        way("function", c -> c.createStatement().executeQuery("SELECT add_invoice()")),
        way("procedure", c -> c.prepareCall("{call add_invoice()}").execute()),
        way(
            "updatable result set",
            c -> {
              ResultSet rows =
                  c.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
                      .executeQuery("SELECT id FROM invoice");
              rows.moveToInsertRow();
              rows.updateInt(1, 1);
              rows.insertRow();
            }));
  }

  @ParameterizedTest
  @MethodSource("waysToWrite")
  void only_a_transaction_that_has_written_locks_the_token(Work write) throws SQLException {
    List<Boolean> locked = new ArrayList<>();
    instance(1); // creates the table
    DataSource source = Fenced.dataSource(reportingLocks(locked), new FencingToken(1));
    try (Connection connection = source.getConnection()) {
      run(
          pool,
          isH2(connection)
              ? "CREATE ALIAS IF NOT EXISTS add_invoice FOR '" + getClass().getName() + ".insert'"
              : "CREATE OR REPLACE FUNCTION add_invoice() RETURNS INT LANGUAGE SQL AS '"
                  + INSERT
                  + " RETURNING id'");
      Work read = c -> c.createStatement().execute("SELECT id FROM invoice");
      connection.setAutoCommit(false);
      write.on(connection);
      connection.rollback();
      for (Work work : List.of(read, write, read)) {
        work.on(connection);
        connection.commit();
      }
    }
    assertThat(locked).containsExactly(false, true, false);
    assertThat(invoices(pool)).isOne();
  }

  @Test
  void a_replaced_instance_is_refused_even_if_it_only_reads() throws SQLException {
    DataSource old = instance(1);
    instance(2);
    assertThatThrownBy(() -> invoices(old)).isInstanceOf(StaleTokenException.class);
  }

  @Test
  void an_updatable_result_set_is_fenced() throws SQLException {
    run(pool, INSERT);
    try (Connection old = instance(1).getConnection()) {
      ResultSet rows =
          old.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
              .executeQuery("SELECT id FROM invoice");
      assertThat(rows.next()).isTrue();
      instance(2);
      assertThatThrownBy(rows::deleteRow).isInstanceOf(StaleTokenException.class);
    }
    assertThat(invoices(pool)).isOne();
  }

  @Test
  void a_connection_works_after_a_failure_and_when_it_is_read_only() throws SQLException {
    try (Connection connection = instance(1).getConnection()) {
      assertThatThrownBy(() -> connection.createStatement().execute(INSERT + ", (1)"))
          .isInstanceOf(SQLException.class);
      assertThat(connection.getAutoCommit()).isTrue();
      connection.setReadOnly(true);
      assertThat(connection.createStatement().execute("SELECT 1")).isTrue();
    }
  }

  @Test
  void a_token_may_repeat_but_not_decrease_and_each_name_has_its_own_token() throws SQLException {
    DataSource first = instance(2);
    instance(2);
    Fenced.dataSource(pool, new FencingToken(Long.MAX_VALUE));
    assertThatThrownBy(() -> instance(1)).isInstanceOf(StaleTokenException.class);
    run(first, INSERT);
    assertThat(invoices(first)).isOne();
  }

  @Test
  void errors_say_what_to_do() throws SQLException {
    DataSource source = instance(1);
    run(pool, "DELETE FROM pekko_raft_fence");
    assertThatThrownBy(() -> run(source, INSERT)).hasMessageContaining("Restart the instance");
    assertThatThrownBy(() -> source.unwrap(HikariDataSource.class))
        .hasMessageContaining("JDBC interfaces");
    assertThatThrownBy(() -> Fenced.dataSource(pool, "", new FencingToken(1)))
        .hasMessageContaining("1 to 255");
  }
}
