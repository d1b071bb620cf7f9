package io.pekkoraft.failover.compare;

import io.pekkoraft.failover.Options;
import io.pekkoraft.failover.Variant;
import io.pekkoraft.failover.sharding.CompareSharding;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Prints how long a singleton is unavailable after a {@link Failure} or SIGTERM of its host, for
 * each {@link Variant}. Three JVMs run on this machine, and each sends a request every few
 * milliseconds.
 */
public final class CompareFailover {
  private static final String USAGE =
      """
      usage: compare-failover [--variants raft,pekko,pekko-tuned] [--fault kill|silence] [--seed N] [--logs DIRECTORY]
             [--rounds 50] [--graceful-rounds 20] [--pekko-rounds 3] [--pekko-graceful-rounds 3]\
      """;

  private final Options options;
  private final Failure failure;
  private final List<Failovers> all = new ArrayList<>();

  private CompareFailover(Options options) {
    this.options = options;
    this.failure = Failure.of(options);
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length > 0 && arguments[0].equals("sharding")) {
      CompareSharding.main(Arrays.copyOfRange(arguments, 1, arguments.length));
      return;
    }
    try {
      if (arguments.length > 0 && arguments[0].equals("messages")) {
        MessageCost.run(Arrays.copyOfRange(arguments, 1, arguments.length));
        return;
      }
      new CompareFailover(
              Options.parse(
                  arguments,
                  USAGE,
                  List.of(
                      "variants",
                      "fault",
                      "seed",
                      "logs",
                      "rounds",
                      "graceful-rounds",
                      "pekko-rounds",
                      "pekko-graceful-rounds")))
          .run();
    } catch (IllegalArgumentException | IllegalStateException wrong) {
      System.err.println("compare-failover: " + wrong.getMessage());
      System.exit(2);
    }
  }

  private void run() throws IOException, InterruptedException {
    long seed = options.number("seed", 1, Long.MIN_VALUE, Long.MAX_VALUE);
    String logs = options.text("logs", "");
    Path directory = logs.isEmpty() ? Files.createTempDirectory("compare-failover") : Path.of(logs);
    String conditions = conditions(seed);
    for (Variant variant : variants()) {
      Path own = Files.createDirectories(directory.resolve(variant.id()));
      Failovers failovers =
          new Failovers(variant, failure, own, new SplittableRandom(seed), System.err::println);
      all.add(failovers);
      failovers.measure(
          rounds(variant, "rounds", 50, 3), rounds(variant, "graceful-rounds", 20, 3));
    }
    print(conditions);
  }

  private List<Variant> variants() {
    return Stream.of(options.text("variants", "raft,pekko,pekko-tuned").split(",", -1))
        .map(Variant::of)
        .toList();
  }

  private int rounds(Variant variant, String name, int ours, int pekkos) {
    return variant.isRaft() ? options.count(name, ours) : options.count("pekko-" + name, pekkos);
  }

  private static String conditions(long seed) {
    return String.format(
        Locale.ROOT,
        "Java %s, %d processors, load %.1f at the start, seed %d",
        System.getProperty("java.version"),
        Runtime.getRuntime().availableProcessors(),
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
        seed);
  }

  private void print(String conditions) {
    String row = "%-30s%s%s%n";
    System.out.println();
    System.out.println(
        "Milliseconds from the signal until another instance had answered both other nodes. They"
            + " ask every "
            + Failovers.ASK_EVERY_MILLIS
            + " ms while they wait for another instance.");
    System.out.println("Three JVMs on one machine; " + conditions);
    System.out.println();
    System.out.printf(row, "", "   " + failure.signal() + " ".repeat(36), "   SIGTERM");
    System.out.printf(row, "", Samples.header(), Samples.header());
    for (Failovers failovers : all) {
      System.out.printf(
          row,
          failovers.variant().label(),
          failovers.killed().columns(),
          failovers.terminated().columns());
      if (failovers.variant().hasGroup()) {
        part("  its node led the group too", failovers.killedLeading());
        part("  another node led it", failovers.killedFollowing());
      }
    }
    System.out.println();
    for (Failovers failovers : all) {
      System.out.println(failovers.variant().label() + ": " + failovers.variant().settings());
    }
  }

  private static void part(String which, Samples killed) {
    System.out.printf("%-30s%s%n", which, killed.columns());
  }
}
