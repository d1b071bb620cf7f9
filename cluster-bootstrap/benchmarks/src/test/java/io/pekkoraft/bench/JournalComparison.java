package io.pekkoraft.bench;

import com.typesafe.config.ConfigUtil;
import io.pekkoraft.testing.Postgresql;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the journal with pekko-persistence-jdbc on PostgreSQL. Each run starts one of them on
 * empty directories, measures it, and ends it. If both stayed running, one side's JIT compilers
 * would keep working while the other side is measured, and would take cores away from it.
 */
final class JournalComparison {
  private static final String SCHEMA = "/schema/postgres/postgres-create-schema.sql";

  private final Options options;
  private final Path directory;
  private final boolean sharded;

  /**
   * @param sharded true for entities on all nodes of a Cluster, and false for entities in one
   *     process
   */
  JournalComparison(Options options, boolean sharded) {
    this.options = options;
    this.directory = options.directory().toAbsolutePath();
    this.sharded = sharded;
  }

  void run() throws IOException {
    Turns ours = new Turns(options.turnSeconds(), options.delays());
    Turns theirs = new Turns(options.turnSeconds(), options.delays());
    for (int run = 1; run <= options.size(); run++) {
      runOnRaft(ours);
      runOnPostgresql(theirs);
      System.out.printf(
          "%nRuns so far: %d of %d on each side.%n%n%s, after %d s of load, %s",
          run,
          options.size(),
          sharded
              ? "Sharded entities on three nodes"
              : "Entities in one process, which does not lead",
          options.warmUpSeconds(),
          ours.beside("PostgreSQL", theirs));
    }
  }

  private void runOnRaft(Turns turns) throws IOException {
    List<Integer> ports = Member.freePorts();
    measure(
        ports,
        index -> onRaft(index, ports),
        options.delays().install(directory),
        List.of(),
        turns);
    emptyDirectory();
  }

  private void runOnPostgresql(Turns turns) throws IOException {
    List<String> wrapper = options.delays().install(directory);
    try (Postgresql database = new Postgresql(directory, wrapper, "127.0.0.1")) {
      prepare(database);
      List<Integer> ports = Member.freePorts();
      measure(
          sharded ? ports : ports.subList(0, 1),
          index -> onJdbc(database.port()),
          wrapper,
          database.servers(),
          turns);
    }
    emptyDirectory();
  }

  /** Starts a process for each port, and ends the processes after the measurements. */
  private void measure(
      List<Integer> ports,
      IntFunction<String> journal,
      List<String> wrapper,
      List<ProcessHandle> servers,
      Turns turns) {
    LoadProcess.Kind kind =
        sharded ? LoadProcess.Kind.SHARDED_ENTITIES : LoadProcess.Kind.LOCAL_ENTITIES;
    List<String> settings =
        IntStream.range(0, ports.size())
            .mapToObj(index -> ofNode(index, ports) + journal.apply(index))
            .toList();
    try (LoadProcesses nodes =
        new LoadProcesses(kind, options.heap(), directory, wrapper, settings, servers)) {
      turns.takeSeparatelyAfter(options.warmUpSeconds(), nodes, options.givenRows());
    }
  }

  private void emptyDirectory() throws IOException {
    try (Stream<Path> children = Files.list(directory)) {
      children.toList().forEach(ClusterBenchmark::delete);
    }
  }

  private static void prepare(Postgresql database) throws IOException {
    try (InputStream schema =
        Objects.requireNonNull(JournalComparison.class.getResourceAsStream(SCHEMA))) {
      String script = new String(schema.readAllBytes(), StandardCharsets.UTF_8);
      List.of(script.split(";", -1))
          .forEach(database::query); // one at a time, because some fail inside a transaction
    }
    // The defaults of these two settings are too small for a server that takes many writes.
    database.query("ALTER SYSTEM SET shared_buffers = '512MB'");
    database.query("ALTER SYSTEM SET max_wal_size = '4GB'");
    database.restartWithSynchronousStandby();
  }

  private String ofNode(int index, List<Integer> ports) {
    int entities = options.givenRows().stream().mapToInt(Load::outstanding).max().orElseThrow();
    String remoting =
        """
        pekko.logger-startup-timeout = 60 s
        pekko.remote.artery.bind.bind-timeout = 30 s
        pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
        """
            .formatted(ports.get(index));
    if (!sharded) {
      return remoting
          + """
          pekko.actor.provider = %s
          %s = %d
          """
              .formatted(
                  ports.size() > 1 ? "remote" : "local",
                  EntityNode.ENTITIES,
                  index == 0 ? entities : 0);
    }
    return remoting
        + """
        pekko.actor.provider = cluster
        pekko.cluster.seed-nodes = ["pekko://%s@127.0.0.1:%d"]
        pekko.cluster.min-nr-of-members = 3
        pekko.cluster.sharding.number-of-shards = 90
        # The entities have to stay where they have started.
        pekko.cluster.sharding { passivation.strategy = none, rebalance-interval = 1 day }
        %s = %d
        """
            .formatted(
                EntityNode.SYSTEM, ports.get(0), EntityNode.ENTITIES, entities / ports.size() + 1);
  }

  private String onRaft(int index, List<Integer> ports) {
    return """
    include required(classpath("pekko-raft-journal.conf"))
    %s
    jdbc-read-journal = ${pekko-raft.journal.query}
    pekko-raft.node { id = n%d, data-dir = %s, members = [%s] }
    %s
    """
        .formatted(
            sharded ? "include required(classpath(\"pekko-raft-cluster.conf\"))" : "",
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
    jdbc-journal.bufferSize = 8192 # a place for each entity
    jdbc-snapshot-store.use-shared-db = slick
    pekko-persistence-jdbc.shared-databases.slick {
      profile = "slick.jdbc.PostgresProfile$"
      db.url = "jdbc:postgresql://127.0.0.1:%d/postgres?user=raft"
    }
    """
        .formatted(port);
  }
}
