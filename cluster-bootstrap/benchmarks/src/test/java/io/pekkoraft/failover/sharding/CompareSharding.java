package io.pekkoraft.failover.sharding;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.failover.Options;
import io.pekkoraft.failover.compare.Failure;
import io.pekkoraft.failover.compare.Samples;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Prints how long persistent entities and projections are unavailable after a failure, for each
 * {@link Downing}. The failure is {@code kill -9}, or a process that stays frozen.
 */
public final class CompareSharding {
  private static final String USAGE =
      """
      usage: compare-failover sharding [--variants raft,raft-5s,sbr,sbr-tuned] [--fault kill|silence]
             [--rounds 20] [--pekko-rounds 2] [--nodes 3] [--shards 100] [--projections 0] [--logs DIRECTORY]\
      """;
  private static final String ROW = "%-36s%s%n";

  /** The wait before each failure, so that the latest rebalancing of shards can finish. */
  private static final Duration CALM = Duration.ofSeconds(2);

  private final int nodes;
  private final int shards;
  private final int projections;
  private final Failure failure;

  private CompareSharding(Options options) {
    nodes = (int) options.number("nodes", 3, ShardedCluster.VOTERS, 26);
    shards = (int) options.number("shards", 100, nodes, 10_000);
    projections = (int) options.number("projections", 0, 0, 64);
    failure = Failure.of(options);
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    try {
      Options options =
          Options.parse(
              arguments,
              USAGE,
              List.of(
                  "variants",
                  "fault",
                  "rounds",
                  "pekko-rounds",
                  "nodes",
                  "shards",
                  "projections",
                  "logs"));
      new CompareSharding(options).run(options);
    } catch (IllegalArgumentException | IllegalStateException wrong) {
      System.err.println("compare-failover: " + wrong.getMessage());
      System.exit(2);
    }
  }

  private void run(Options options) throws IOException, InterruptedException {
    List<Downing> variants =
        Stream.of(options.text("variants", "raft,raft-5s,sbr,sbr-tuned").split(",", -1))
            .map(Downing::of)
            .toList();
    int rounds = options.count("rounds", 20);
    int pekkoRounds = options.count("pekko-rounds", 2);
    Path logs =
        Files.createDirectories(
            Path.of(options.text("logs", System.getProperty("java.io.tmpdir"))));
    StringBuilder table = new StringBuilder(ROW.formatted("", Samples.header()));
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    for (Downing downing : variants) {
      Map<String, String> addresses = new LinkedHashMap<>();
      for (String id : ShardedCluster.ids(nodes)) {
        addresses.put(id, "127.0.0.1:" + FreePorts.take());
      }
      try (ShardedCluster cluster =
          new ShardedCluster(
              addresses,
              Map.of(),
              Files.createTempDirectory(logs, downing.id() + "-"),
              shards,
              projections)) {
        boolean isOurs = downing == Downing.RAFT || downing == Downing.RAFT_5S;
        table.append(measure(cluster, downing, isOurs ? rounds : pekkoRounds));
      }
    }
    System.out.printf(
        Locale.ROOT,
        "%nMilliseconds from %s until all entities and a Cluster Singleton had answered"
            + " another node.%n%d JVMs (C1 compiler), %d shards, %d processors, load %.1f at the"
            + " start%n%n%s",
        failure.signal(),
        nodes,
        shards,
        Runtime.getRuntime().availableProcessors(),
        load,
        table);
    variants.forEach(downing -> System.out.printf("%n%s:%n%s", downing.id(), downing.settings));
  }

  private String measure(ShardedCluster cluster, Downing downing, int rounds)
      throws IOException, InterruptedException {
    Samples all = new Samples();
    Samples coordinator = new Samples();
    Samples another = new Samples();
    Samples projected = new Samples();
    cluster.configure(downing, 1);
    cluster.settle();
    cluster.writeEvery(100);
    for (int round = 0; round < rounds; round++) {
      cluster.balance();
      Waiting.letPass(CALM);
      cluster.awaitProjections(cluster.ids());
      // The oldest node has the singleton and the shard coordinator.
      String oldest = cluster.history.host(ShardedNode.SINGLETON);
      String victim = round % 2 == 0 ? oldest : cluster.others(oldest).get(round / 2 % (nodes - 1));
      List<String> survivors = cluster.others(victim);
      long killed = System.nanoTime();
      Runnable end = failure.inflict(cluster.process(victim));
      long away =
          cluster
                  .sweep(survivors.subList(0, 1))
                  .orElseThrow(() -> new IllegalStateException("a node ended that was not killed"))
              - killed;
      all.add(away);
      (victim.equals(oldest) ? coordinator : another).add(away);
      long resumed = cluster.awaitProjections(survivors);
      end.run();
      if (resumed > killed) {
        projected.add(resumed - killed);
      }
      System.err.printf(
          "%s, round %d (%s): %s ms; %d other processes have ended%n",
          downing.id(), round + 1, victim, Samples.millis(away), cluster.restarts() - round);
    }
    List<String> violations = cluster.history.violations();
    if (!violations.isEmpty()) {
      throw new IllegalStateException(String.join("\n", violations));
    }
    return ROW.formatted(downing.id(), all.columns())
        + ROW.formatted("  the coordinator's node", coordinator.columns())
        + ROW.formatted("  another node", another.columns())
        + (projections == 0
            ? ""
            : ROW.formatted("  until its projections ran again", projected.columns()));
  }
}
