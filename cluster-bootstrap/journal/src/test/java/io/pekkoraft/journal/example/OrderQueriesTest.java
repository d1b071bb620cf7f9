package io.pekkoraft.journal.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.jdbc.JdbcSession;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The examples of {@code docs/journal-queries.md}, on three simulated processes. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class OrderQueriesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String DATABASE = "jdbc:h2:mem:order-queries";

  // docs: begin order
  /** An order. Each command is the name of an item, which is stored as an event. */
  static final class Order extends EventSourcedBehavior<String, String, Integer> {
    Order(String orderId) {
      super(PersistenceId.of("Order", orderId));
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<String, String, Integer> commandHandler() {
      return (count, item) -> Effect().persist(item);
    }

    @Override
    public EventHandler<Integer, String> eventHandler() {
      return (count, item) -> count + 1;
    }

    @Override
    public Set<String> tagsFor(String item) {
      return Set.of("orders");
    }
  }

  static CompletionStage<Done> followOrders(ActorSystem<?> system, Consumer<String> out) {
    return RaftReadJournal.get(system)
        .eventsByTag("orders", Offset.noOffset())
        .runForeach(next -> out.accept(next.persistenceId() + ": " + next.event()), system);
  }

  // docs: end

  // docs: begin jdbc
  static SourceProvider<Offset, EventEnvelope<String>> orderEvents(ActorSystem<?> system) {
    return EventSourcedProvider.eventsBySlices(
        system, RaftReadJournal.IDENTIFIER, "Order", 0, 1023);
  }

  static Behavior<ProjectionBehavior.Command> salesTable(ActorSystem<?> system) {
    return ProjectionBehavior.create(
        JdbcProjection.exactlyOnce(
            ProjectionId.of("sales", "0-1023"),
            orderEvents(system),
            Session::new,
            InsertSale::new,
            system));
  }

  // docs: end

  // docs: begin projection
  static Behavior<ProjectionBehavior.Command> shipping(
      ActorSystem<?> system, Consumer<String> warehouse) {
    Handler<EventEnvelope<String>> handler =
        new Handler<>() {
          @Override
          public CompletionStage<Done> process(EventEnvelope<String> envelope) {
            warehouse.accept(envelope.event());
            return CompletableFuture.completedFuture(Done.getInstance());
          }
        };
    return RaftProjection.atLeastOnce(
            ProjectionId.of("shipping", "0-1023"), orderEvents(system), () -> handler)
        .behavior();
  }

  // docs: end

  // docs: begin state
  @SuppressWarnings("unchecked")
  static Source<DurableStateChange<String>, ?> priceChanges(ActorSystem<?> system) {
    DurableStateStoreQuery<String> store =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(DurableStateStoreQuery.class, RaftJournal.STATE_PLUGIN_ID);
    return store.changes("prices", Offset.noOffset());
  }

  // docs: end

  private static final class Session implements JdbcSession {
    private final Connection connection;

    Session() {
      try {
        connection = DriverManager.getConnection(DATABASE);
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

  private static final class InsertSale extends JdbcHandler<EventEnvelope<String>, Session> {
    @Override
    public void process(Session session, EventEnvelope<String> envelope) throws SQLException {
      try (PreparedStatement insert =
          session.connection.prepareStatement("INSERT INTO sale (item) VALUES (?)")) {
        insert.setString(1, envelope.event());
        insert.executeUpdate();
      }
    }
  }

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(system -> {})
          .config(
              """
              include classpath("pekko-raft-journal.conf")
              pekko.loglevel = OFF
              pekko.projection.jdbc {
                dialect = h2-dialect
                use-dispatcher = pekko.actor.default-blocking-io-dispatcher
              }
              """)
          .start();
  private final ActorRef<String> order =
      cluster.on("c", system -> system.systemActorOf(new Order("7"), "order", Props.empty()));

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void order(String... items) {
    cluster.machine("c").run(() -> List.of(items).forEach(order::tell));
  }

  private void spawn(String at, Behavior<ProjectionBehavior.Command> projection) {
    cluster.on(at, system -> system.systemActorOf(projection, "projection", Props.empty()));
  }

  @Test
  @SuppressWarnings("unchecked")
  void queries_deliver_the_events_of_an_order_and_the_changes_of_a_price() {
    List<String> lines = new ArrayList<>();
    var unused = cluster.on("a", system -> followOrders(system, lines::add));
    order("tea", "milk");
    cluster.await("two events", LIMIT, () -> lines.size() == 2);
    assertThat(lines).containsExactly("Order|7: tea", "Order|7: milk");

    var change = cluster.on("a", system -> priceChanges(system).runWith(Sink.head(), system));
    DurableStateUpdateStore<String> store =
        DurableStateStoreRegistry.get(cluster.system("b"))
            .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftJournal.STATE_PLUGIN_ID);
    var stored = cluster.on("b", system -> store.upsertObject("Price|tea", 1, "3.20", "prices"));
    cluster.await("the write", LIMIT, stored);
    assertThat(cluster.await("a change", LIMIT, change).persistenceId()).isEqualTo("Price|tea");
  }

  @Test
  void a_projection_without_a_database_resumes_from_its_stored_offset_after_a_crash() {
    List<String> shipped = new ArrayList<>();
    spawn("a", cluster.on("a", system -> shipping(system, shipped::add)));
    order("tea");
    cluster.await("the tea", LIMIT, () -> shipped.size() == 1);
    cluster.elapse(Duration.ofSeconds(1));
    order("milk");
    cluster.await("the milk", LIMIT, () -> shipped.size() == 2);
    cluster.crash("a");

    order("rice");
    spawn("b", cluster.on("b", system -> shipping(system, shipped::add)));
    cluster.await("the rice", LIMIT, () -> shipped.contains("rice"));
    assertThat(shipped).containsExactly("tea", "milk", "milk", "rice");
  }

  @Test
  void pekkos_jdbc_projection_stores_each_event_once_although_its_process_crashes()
      throws SQLException {
    try (Connection database = DriverManager.getConnection(DATABASE);
        Statement sql = database.createStatement()) {
      sql.execute("CREATE TABLE sale (id INT AUTO_INCREMENT, item VARCHAR)");
      CompletionStage<Done> created =
          cluster.on("a", system -> JdbcProjection.createTablesIfNotExists(Session::new, system));
      cluster.await("the offset table", LIMIT, created);
      spawn("a", cluster.on("a", OrderQueriesTest::salesTable));
      order("tea", "milk", "rice", "salt");
      while (sales(sql).size() < 2) {
        assertThat(cluster.now()).isLessThan(LIMIT);
        cluster.elapse(Duration.ofMillis(5));
      }
      cluster.crash("a");

      order("jam");
      spawn("b", cluster.on("b", OrderQueriesTest::salesTable));
      cluster.elapse(Duration.ofSeconds(10));
      assertThat(sales(sql)).containsExactly("tea", "milk", "rice", "salt", "jam");
    }
  }

  private static List<String> sales(Statement sql) throws SQLException {
    List<String> items = new ArrayList<>();
    try (ResultSet rows = sql.executeQuery("SELECT item FROM sale ORDER BY id")) {
      while (rows.next()) {
        items.add(rows.getString(1));
      }
    }
    return items;
  }
}
