package io.pekkoraft.testkit.real;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testing.Waiting;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Runs three members on a third-party journal and snapshot store, selected by configuration alone.
 * The members commit commands, take snapshots and compact their logs, and then all restart.
 */
final class JdbcStores {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int NUMBERS = 400;
  private static final String FENCE = "```\n";

  /** A database that pekko-persistence-jdbc can use. */
  record Database(String profile, String driver, String url, String user, String schema) {

    /** Returns the configuration from the manual, adapted to this database. */
    Config config() throws IOException {
      String page = Files.readString(Path.of("../docs/storage.md"));
      int begin = page.indexOf("```\npekko-raft.journal-plugin") + FENCE.length();
      String shown = page.substring(begin, page.indexOf(FENCE, begin));
      assertAllKeysAreRead(ConfigFactory.parseString(shown));
      return ConfigFactory.parseString(
          shown
                  .replace("slick.jdbc.PostgresProfile$", profile)
                  .replace("org.postgresql.Driver", driver)
                  .replace("jdbc:postgresql://127.0.0.1:5432/raft", url)
                  .replace("user = \"raft\"", "user = \"" + user + '"')
              + """
              pekko.loglevel = ERROR
              pekko.stdout-loglevel = ERROR
              pekko.remote.warn-about-direct-use = off
              pekko-raft.election-timeout = 2 s
              pekko-raft.retained-log-bytes = 20 KiB
              pekko-persistence-jdbc.shared-databases.slick.db {
                numThreads = 4
                maxConnections = 4
                minConnections = 1
              }
              """);
    }

    /**
     * Asserts that every documented key is a known setting. The connection settings are not
     * checked, because a wrong key among them would make the connection fail anyway.
     */
    private static void assertAllKeysAreRead(Config shown) {
      Config packaged = ConfigFactory.defaultReference();
      Config plugin = packaged.getConfig("pekko.persistence.journal-plugin-fallback");
      Config known = packaged.withFallback(plugin.atPath("jdbc-journal"));
      assertThat(shown.withoutPath("pekko-persistence-jdbc").entrySet())
          .extracting(Map.Entry::getKey)
          .isNotEmpty()
          .allMatch(known::hasPathOrNull);
    }

    Connection connect() throws SQLException {
      return DriverManager.getConnection(url, user, "");
    }

    void createSchema() throws SQLException, IOException {
      try (InputStream in = JdbcStores.class.getResourceAsStream(schema);
          Connection connection = connect();
          Statement statement = connection.createStatement()) {
        assertThat(in).as(schema).isNotNull();
        if (in != null) {
          for (String command : new String(in.readAllBytes(), UTF_8).split(";", -1)) {
            if (!command.isBlank()) {
              statement.execute(command);
            }
          }
        }
      }
    }

    long count(String table) throws SQLException {
      try (Connection connection = connect();
          Statement statement = connection.createStatement();
          ResultSet result = statement.executeQuery("SELECT COUNT(*) FROM \"" + table + "\"")) {
        result.next();
        return result.getLong(1);
      }
    }
  }

  /** Remembers the numbers that it was given. */
  private static final class Numbers implements StateMachine {
    private final Set<Long> seen = new ConcurrentSkipListSet<>();

    @Override
    public byte[] apply(long index, byte[] command) {
      seen.add(ByteBuffer.wrap(command).getLong());
      return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(seen.size());
      for (long number : seen) {
        data.writeLong(number);
      }
    }

    @Override
    public void restore(InputStream in) throws IOException {
      seen.clear();
      DataInputStream data = new DataInputStream(in);
      for (int left = data.readInt(); left > 0; left--) {
        seen.add(data.readLong());
      }
    }
  }

  private JdbcStores() {}

  static void writeSnapshotStopAndGoOn(Database database, Path directory)
      throws SQLException, IOException {
    database.createSchema();
    try (RealCluster cluster = new RealCluster(3, directory, database.config(), Numbers::new)) {
      for (long number = 0; number < NUMBERS; number++) {
        propose(cluster, number);
      }
      // Snapshots are stored asynchronously, after the replies.
      Waiting.await("a stored snapshot").until(() -> database.count("snapshot") > 0);

      cluster.ids().forEach(cluster::stop);
      cluster.ids().forEach(cluster::start);
      propose(cluster, NUMBERS);
      for (NodeId id : cluster.ids()) {
        await(() -> seen(cluster, id) == NUMBERS + 1);
      }
    }
    System.out.printf(
        "%s: %d commands, %d events and %d snapshot descriptors left%n",
        database.url().replaceAll(":[^:]*$", ""),
        NUMBERS + 1,
        database.count("event_journal"),
        database.count("snapshot"));
  }

  private static int seen(RealCluster cluster, NodeId id) {
    return ((Numbers) cluster.stateMachine(id)).seen.size();
  }

  /** Retries until the number is committed. The command is idempotent. */
  private static void propose(RealCluster cluster, long number) {
    byte[] command = ByteBuffer.allocate(200).putLong(number).array();
    await(() -> cluster.leader() != null && committed(cluster, command));
  }

  private static boolean committed(RealCluster cluster, byte[] command) {
    NodeId leader = cluster.leader();
    if (leader == null) {
      return false;
    }
    RaftGroup group = cluster.member(leader);
    try {
      return group.propose(command, TIMEOUT).toCompletableFuture().join()
          instanceof Outcome.Committed;
    } catch (CompletionException failed) {
      return false;
    }
  }

  private static void await(Callable<Boolean> condition) {
    Waiting.await("the expected state of the group").until(condition);
  }
}
