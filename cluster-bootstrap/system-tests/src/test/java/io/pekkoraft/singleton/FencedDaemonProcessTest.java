package io.pekkoraft.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.singleton.SalesDatabase.Session;
import io.pekkoraft.testing.Waiting;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.pekko.actor.Kill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's example of a fenced projection in a real one-node Pekko Cluster. */
@Tag("slow")
class FencedDaemonProcessTest {
  private final AtomicInteger sales = new AtomicInteger();
  private final CompletableFuture<Void> frozen = new CompletableFuture<>();
  private final CompletableFuture<Void> successorWrites = new CompletableFuture<>();

  @TempDir Path directory;

  @Test
  void a_frozen_transaction_cannot_commit_once_the_successor_has_read_the_offset() {
    try (SalesDatabase database = new SalesDatabase()) {
      ActorSystem<Void> system = startNode();
      try {
        JdbcProjection.createTablesIfNotExists(() -> new Session(database.pool), system)
            .toCompletableFuture()
            .join();
        SalesProjections.start(system, freezingTheSecondSale(database.pool));
        ActorRef<String> order = system.systemActorOf(new Order(), "order", Props.empty());
        order.tell("tea");
        order.tell("milk");
        Waiting.await("the milk's transaction").until(frozen::isDone);

        system
            .classicSystem()
            .actorSelection("/system/sharding/sharded-daemon-process-sales/*/*")
            .tell(Kill.getInstance(), org.apache.pekko.actor.ActorRef.noSender());
        order.tell("rice");

        Waiting.await("the rice").until(() -> database.sales().contains("rice"));
        assertThat(database.sales()).containsExactly("tea", "milk", "rice");
      } finally {
        successorWrites.complete(null);
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
      }
    }
  }

  private ActorSystem<Void> startNode() {
    String settings =
        """
        include classpath("pekko-raft-cluster.conf")
        include classpath("pekko-raft-journal.conf")
        pekko {
          loglevel = OFF
          actor.provider = cluster
          remote.artery.canonical { hostname = "127.0.0.1", port = %1$d }
          cluster { seed-nodes = ["pekko://shop@127.0.0.1:%1$d"], jmx.enabled = off }
          coordinated-shutdown { run-by-jvm-shutdown-hook = off, exit-jvm = off }
        }
        pekko-raft.node {
          id = a
          data-dir = "%2$s"
          members = [{ id = a, host = "127.0.0.1", port = %1$d }]
        }
        """
            .formatted(FreePorts.take(1).get(0), directory);
    return ActorSystem.create(
        Behaviors.empty(),
        "shop",
        ConfigFactory.load(ConfigFactory.parseString(settings + SalesDatabase.SETTINGS)));
  }

  /**
   * Blocks the second sale's transaction after it has stored its projection offset. The transaction
   * continues when another transaction stores an offset. Blocking the first sale would prove
   * nothing: both transactions would insert the offset row, and conflict even without fencing.
   */
  private DataSource freezingTheSecondSale(DataSource pool) {
    return proxy(
        DataSource.class,
        (source, getConnection, none) -> {
          Connection connection = pool.getConnection();
          return proxy(
              Connection.class,
              (self, method, arguments) -> {
                if (method.getName().equals("prepareStatement")) {
                  beforeStatement(arguments[0].toString().toLowerCase(Locale.ROOT));
                }
                try {
                  return method.invoke(connection, arguments);
                } catch (InvocationTargetException failure) {
                  throw failure.getTargetException();
                }
              });
        });
  }

  private void beforeStatement(String sql) {
    if (sql.startsWith("insert into sale") && sales.incrementAndGet() == 2) {
      frozen.complete(null);
      successorWrites.join();
    } else if (frozen.isDone() && sql.contains("offset_store") && !sql.startsWith("select")) {
      successorWrites.complete(null);
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            FencedDaemonProcessTest.class.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
