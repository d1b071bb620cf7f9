package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Postgresql;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The PostgreSQL server in which the JDBC plugin stores the carts before the migration. */
final class CartsDatabase implements AutoCloseable {
  /** The JDBC plugin and its dependencies. */
  static final List<String> JARS =
      Stream.of(Program.CLASS_PATH.split(":", -1))
          .filter(jar ->
              jar.matches(
                  ".*/(pekko-persistence-jdbc|slick|scala-reflect|HikariCP|postgresql)[^/]*"))
          .toList();

  private final Path directory;
  private final Postgresql server;

  CartsDatabase(Path directory) throws IOException {
    this.directory = directory;
    server = new Postgresql(directory);
  }

  void createTables() throws IOException {
    try (InputStream schema =
        getClass().getResourceAsStream("/schema/postgres/postgres-create-schema.sql")) {
      String statements = new String(Objects.requireNonNull(schema).readAllBytes(), UTF_8);
      Stream.of(statements.split(";", -1)).forEach(server::query);
    }
  }

  /** Returns the plugin's settings as JVM options. */
  List<String> settings() {
    String slick = "-Dpekko-persistence-jdbc.shared-databases.slick.";
    return List.of(
        slick + "profile=slick.jdbc.PostgresProfile$",
        slick + "db.url=jdbc:postgresql://127.0.0.1:" + server.port() + "/postgres",
        slick + "db.user=raft",
        "-Djdbc-journal.use-shared-db=slick",
        "-Djdbc-snapshot-store.use-shared-db=slick",
        "-Djdbc-durable-state-store.use-shared-db=slick");
  }

  /**
   * Starts one node whose entities use this database. Its projection gets no events, because the
   * plugin has no query by slices.
   */
  RunningProgram startCarts(int httpPort) {
    List<String> options = new ArrayList<>(settings());
    options.addAll(
        List.of(
            "-Dconfig.resource=dev.conf",
            "-Dcarts.http.port=" + httpPort,
            "-Dpekko.management.http.port=" + FreePorts.take(),
            "-Dpekko-raft.journal.enabled=on",
            "-Dpekko.persistence.journal.plugin=jdbc-journal",
            "-Dpekko.persistence.snapshot-store.plugin=jdbc-snapshot-store",
            "-Dpekko.persistence.state.plugin=jdbc-durable-state-store"));
    return CartsSample.node(JARS, options).in(directory).start();
  }

  /**
   * Stores a durable state, although the sample has no such entity. Serializer id 20 is Pekko's
   * string serializer.
   */
  void addState(String persistenceId) {
    server.query(
        """
        INSERT INTO durable_state (persistence_id, revision, state_payload, state_serial_id, state_timestamp)
        VALUES ('%s', 1, 'an address', 20, 1)
        """
            .formatted(persistenceId));
  }

  int count(String table) {
    return Integer.parseInt(server.query("SELECT COUNT(*) FROM " + table));
  }

  /**
   * Renames the product X to the empty string in a cart's stored events. It uses SQL, because the
   * HTTP routes would reject that name. In CBOR, 6158 is "X" and 60 is "".
   */
  void removeNameOfX(String persistenceId) {
    server.query(
        """
        UPDATE event_journal
        SET event_payload = decode(replace(encode(event_payload, 'hex'), '6158', '60'), 'hex')
        WHERE persistence_id = '%s'
        """
            .formatted(persistenceId));
  }

  @Override
  public void close() {
    server.close();
  }
}
