package io.pekkoraft.bench;

import com.typesafe.config.ConfigUtil;
import io.pekkoraft.testing.Postgresql;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Compares the core with jgroups-raft, and the journal with pekko-persistence-jdbc on PostgreSQL.
 */
final class Comparisons {
  /** Each of the two JVMs holds three members. */
  private static final String HEAP_OF_A_GROUP = "2g";

  /** The journal is measured again after this many further warm-ups. */
  private static final int FURTHER_WARM_UPS = 2;

  /** A single entity has one turn on each node. More turns would warm the JVMs up. */
  private static final int EARLY_TURNS = 3;

  private static final String SCHEMA = "/schema/postgres/postgres-create-schema.sql";

  private final Options options;
  private final Path directory;

  Comparisons(Options options) {
    this.options = options;
    this.directory = options.directory().toAbsolutePath();
  }

  void withJGroups() {
    try (LoadProcesses ours = group(LoadProcess.Kind.RAFT_GROUP);
        LoadProcesses theirs = group(LoadProcess.Kind.JGROUPS_GROUP)) {
      Turns turns = new Turns(ours, theirs, options.rows());
      turns.warmUp(options.warmUpSeconds());
      print(
          "Three members in one JVM, after " + options.warmUpSeconds(),
          turns,
          options.size(),
          "jgroups-raft");
    }
  }

  private LoadProcesses group(LoadProcess.Kind kind) {
    return new LoadProcesses(
        kind,
        HEAP_OF_A_GROUP,
        directory.resolve(kind.name()),
        List.of(options.settings()),
        List.of());
  }

  void withPostgresql() throws IOException {
    try (Postgresql database = new Postgresql(directory)) {
      prepare(database);
      List<ProcessHandle> servers = database.servers();
      try (LoadProcesses ours = cluster(this::onRaft, List.of());
          LoadProcesses theirs = cluster((index, ports) -> onJdbc(database.port()), servers)) {
        Turns turns = new Turns(ours, theirs, options.givenRows());
        int warmUp = options.warmUpSeconds();
        turns.warmUp(warmUp);
        print(
            "Sharded entities on three nodes, after " + warmUp,
            turns,
            Math.min(EARLY_TURNS, options.size()),
            "PostgreSQL");
        turns.warmUp(FURTHER_WARM_UPS * warmUp);
        print("After another " + FURTHER_WARM_UPS * warmUp, turns, options.size(), "PostgreSQL");
      }
    }
  }

  private static void prepare(Postgresql database) throws IOException {
    try (InputStream schema =
        Objects.requireNonNull(Comparisons.class.getResourceAsStream(SCHEMA))) {
      String script = new String(schema.readAllBytes(), StandardCharsets.UTF_8);
      List.of(script.split(";", -1)).forEach(database::query); // some refuse a transaction
    }
    // The defaults of these two are too small for a server that takes many writes.
    database.query("ALTER SYSTEM SET shared_buffers = '512MB'");
    database.query("ALTER SYSTEM SET max_wal_size = '4GB'");
    database.restartWithSynchronousStandby();
  }

  private LoadProcesses cluster(
      BiFunction<Integer, List<Integer>, String> journal, List<ProcessHandle> servers)
      throws IOException {
    List<Integer> ports = Member.freePorts();
    List<String> settings =
        IntStream.range(0, ports.size())
            .mapToObj(index -> ofNode(index, ports) + journal.apply(index, ports))
            .toList();
    return new LoadProcesses(
        LoadProcess.Kind.ENTITY_NODE, options.heap(), directory, settings, servers);
  }

  private String ofNode(int index, List<Integer> ports) {
    int entities = options.givenRows().stream().mapToInt(Load::outstanding).max().orElseThrow();
    return """
    pekko.actor.provider = cluster
    pekko.logger-startup-timeout = 60 s
    pekko.remote.artery.bind.bind-timeout = 30 s
    pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
    pekko.cluster.seed-nodes = ["pekko://%s@127.0.0.1:%d"]
    pekko.cluster.min-nr-of-members = 3
    pekko.cluster.sharding.number-of-shards = 90
    # The entities have to stay where they have started.
    pekko.cluster.sharding { passivation.strategy = none, rebalance-interval = 1 day }
    %s = %d
    """
        .formatted(
            ports.get(index),
            EntityNode.SYSTEM,
            ports.get(0),
            EntityNode.ENTITIES,
            entities / ports.size() + 1);
  }

  private String onRaft(int index, List<Integer> ports) {
    return """
    include required(classpath("pekko-raft-journal.conf"))
    include required(classpath("pekko-raft-cluster.conf"))
    jdbc-read-journal = ${pekko-raft.journal.query}
    pekko-raft.node { id = n%d, data-dir = %s, members = [%s] }
    %s
    """
        .formatted(
            index,
            ConfigUtil.quoteString(directory.resolve("n" + index).toString()),
            Member.listed(ports),
            options.settings());
  }

  private static String onJdbc(int port) {
    return """
    pekko.cluster {
      downing-provider-class = org.apache.pekko.cluster.sbr.SplitBrainResolverProvider
    }
    pekko.persistence.journal.plugin = jdbc-journal
    pekko.persistence.snapshot-store.plugin = jdbc-snapshot-store
    jdbc-journal.use-shared-db = slick
    jdbc-journal.bufferSize = 4096 # a place for each entity of a node
    jdbc-snapshot-store.use-shared-db = slick
    pekko-persistence-jdbc.shared-databases.slick {
      profile = "slick.jdbc.PostgresProfile$"
      db.url = "jdbc:postgresql://127.0.0.1:%d/postgres?user=raft"
    }
    """
        .formatted(port);
  }

  private void print(String heading, Turns turns, int count, String other) {
    int seconds = Math.max(1, options.seconds());
    System.out.printf(
        "%n%s s of load, medians of %d turns of %d s:%n%n%s",
        heading, count, seconds, turns.measure(other, count, seconds));
  }
}
