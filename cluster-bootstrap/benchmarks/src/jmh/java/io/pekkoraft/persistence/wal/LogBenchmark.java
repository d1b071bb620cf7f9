package io.pekkoraft.persistence.wal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Prints how many events per second become durable. The columns compare:
 *
 * <ul>
 *   <li>a bare file, without and with the bytes that the write-ahead log adds to the events;
 *   <li>the write-ahead log and RocksDB, each alone and as a plug-in;
 *   <li>a plug-in that stores nothing, once replying through Pekko's journal code and once replying
 *       directly to the persistent actor.
 * </ul>
 *
 * <p>An event is a batch of 256-byte entries, and each persistence id has one write in flight. The
 * candidates take turns of one second, so that all see the same disk conditions. The result is the
 * median of the turns after the JIT warm-up.
 *
 * <p>The log fills each new file with zeros, but reuses the files of dropped segments. To show the
 * cost of the zeros, the last row uses a file so large that no second one is needed.
 *
 * <p>There are three optional arguments. The first is a directory on the disk to be measured
 * (default: the system's temporary directory). The second is the number of rounds (default: 5). The
 * third selects one row, such as {@code 256x1} for 256 ids and batches of 1 (default: all rows).
 */
public final class LogBenchmark {
  private static final int ENTRY_BYTES = 256;
  private static final long TURN_NANOS = 1_000_000_000;
  private static final int WARM_UP_ROUNDS = 3;
  private static final int SEGMENT_SIZE = 64 << 20;
  private static final int LARGE_SEGMENT_SIZE = 1 << 30;
  private static final String PLUG_IN = "pekko-raft.persistence.journal";
  private static final List<Point> POINTS =
      List.of(
          new Point(1, 1),
          new Point(1, 16),
          new Point(1, 128),
          new Point(64, 1),
          new Point(256, 1));

  private LogBenchmark() {}

  /** Opens the log to be measured. */
  @FunctionalInterface
  private interface LogFactory {
    LogUnderTest open(Path directory) throws IOException;
  }

  private record Point(int ids, int entries) {
    String name() {
      return ids + "x" + entries;
    }

    @Override
    public String toString() {
      return ids + (ids == 1 ? " id, batches of " : " ids, batches of ") + entries;
    }
  }

  /** Prints the table. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path base =
        arguments.length > 0
            ? Files.createDirectories(Path.of(arguments[0]))
            : Path.of(System.getProperty("java.io.tmpdir"));
    int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 5;
    String only = arguments.length > 2 ? arguments[2] : "";
    System.out.printf(
        "%-26s %9s %12s %9s %9s %9s %9s %9s %9s   %s%n",
        "events/s",
        "bare",
        "bare, longer",
        "writer",
        "plug-in",
        "RocksDB",
        "R. plug-in",
        "no disk",
        "direct",
        "of bare: writer, plug-in; of longer: writer");
    for (Point point : POINTS) {
      if (only.isEmpty() || only.equals(point.name())) {
        print(point.toString(), measure(point, factories(point), base, rounds));
      }
    }
    if (only.isEmpty()) {
      Point point = new Point(1, 128);
      print("the same, one large file", measure(point, withoutSecondFile(), base, rounds));
      RecoveryMeasurement.print(base);
    }
  }

  private static Map<String, LogFactory> factories(Point point) {
    int ids = point.ids();
    boolean one = ids == 1;
    Map<String, LogFactory> factories = new LinkedHashMap<>();
    int payload = ids * point.entries() * ENTRY_BYTES;
    int added = OwnLog.batchLength(ids, point.entries() * ENTRY_BYTES) - payload;
    factories.put("bare", directory -> new BareLoop(directory, 0));
    factories.put("bare, longer", directory -> new BareLoop(directory, added));
    factories.put("writer", directory -> new OwnLog(directory, ids, one, SEGMENT_SIZE));
    factories.put("plug-in", directory -> new PluginLog(directory, PLUG_IN, ids));
    factories.put("RocksDB", directory -> new RocksLog(directory, one));
    factories.put("R. plug-in", directory -> new PluginLog(directory, "rocks-journal", ids));
    factories.put("no disk", directory -> new PluginLog(directory, "memory-journal", ids));
    factories.put("direct", directory -> new PluginLog(directory, "direct-memory-journal", ids));
    return factories;
  }

  private static Map<String, LogFactory> withoutSecondFile() {
    Map<String, LogFactory> factories = new LinkedHashMap<>();
    factories.put("bare", directory -> new BareLoop(directory, 0));
    factories.put("writer", directory -> new OwnLog(directory, 1, true, LARGE_SEGMENT_SIZE));
    return factories;
  }

  private static Map<String, double[]> measure(
      Point point, Map<String, LogFactory> factories, Path base, int rounds)
      throws IOException, InterruptedException {
    Map<String, double[]> rates = new LinkedHashMap<>();
    Map<String, LogUnderTest> logs = new LinkedHashMap<>();
    Path directory = Files.createTempDirectory(base, "log-benchmark");
    try {
      for (Map.Entry<String, LogFactory> factory : factories.entrySet()) {
        Path own = directory.resolve(factory.getKey());
        Files.createDirectory(own);
        logs.put(factory.getKey(), factory.getValue().open(own));
        rates.put(factory.getKey(), new double[rounds]);
      }
      Map<String, Turns> turns = new LinkedHashMap<>();
      logs.forEach((name, log) -> turns.put(name, new Turns(log, point)));
      for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
        for (Map.Entry<String, double[]> rate : rates.entrySet()) {
          double measured = Objects.requireNonNull(turns.get(rate.getKey())).run();
          if (round >= 0) {
            rate.getValue()[round] = measured;
          }
        }
      }
    } finally {
      for (LogUnderTest log : logs.values()) {
        log.close();
      }
      delete(directory);
    }
    return rates;
  }

  private static void print(String what, Map<String, double[]> rates) {
    StringBuilder line = new StringBuilder(String.format("%-26s", what));
    rates.forEach((name, values) ->
        line.append(String.format(" %" + Math.max(9, name.length()) + ".0f", median(values))));
    double[] bare = of(rates, "bare");
    line.append(String.format("   %3.0f %%", 100 * ratio(of(rates, "writer"), bare)));
    double[] plugIn = rates.get("plug-in");
    if (plugIn != null) {
      line.append(String.format(", %3.0f %%", 100 * ratio(plugIn, bare)));
      double[] longer = of(rates, "bare, longer");
      line.append(String.format("; of longer: %3.0f %%", 100 * ratio(of(rates, "writer"), longer)));
    }
    System.out.println(line);
  }

  private static double[] of(Map<String, double[]> rates, String name) {
    return Objects.requireNonNull(rates.get(name), name);
  }

  /** Returns the quotient of the two printed medians. */
  private static double ratio(double[] values, double[] to) {
    return (double) Math.round(median(values)) / Math.round(median(to));
  }

  private static double median(double[] values) {
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }

  static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /**
   * Runs the one-second turns of one log. Each id writes its next event as soon as its previous
   * event is durable.
   */
  private static final class Turns {
    private final LogUnderTest log;
    private final Point point;
    private final byte[] payload;
    private final long[] sequenceNrs;
    private final AtomicLong written = new AtomicLong();
    private volatile long until;
    private CountDownLatch idle = new CountDownLatch(0);

    Turns(LogUnderTest log, Point point) {
      this.log = log;
      this.point = point;
      this.payload = new byte[point.entries() * ENTRY_BYTES];
      new Random(1).nextBytes(payload);
      this.sequenceNrs = new long[point.ids()];
    }

    double run() throws InterruptedException {
      long before = written.get();
      long start = System.nanoTime();
      until = start + TURN_NANOS;
      idle = new CountDownLatch(point.ids());
      if (log.blocks() && point.ids() == 1) {
        while (System.nanoTime() < until) {
          write(0, () -> written.incrementAndGet());
        }
      } else if (log.blocks()) {
        runInGroups();
      } else {
        for (int id = 0; id < point.ids(); id++) {
          next(id);
        }
        idle.await();
      }
      return (written.get() - before) * 1e9 / (System.nanoTime() - start);
    }

    /** With many ids, the bare file gets a single write and flush for all of them. */
    private void runInGroups() {
      byte[] all = new byte[payload.length * point.ids()];
      while (System.nanoTime() < until) {
        try {
          log.write(0, ++sequenceNrs[0], all, () -> written.addAndGet(point.ids()));
        } catch (IOException failure) {
          throw new UncheckedIOException(failure);
        }
      }
    }

    private void next(int id) {
      write(
          id,
          () -> {
            written.incrementAndGet();
            if (System.nanoTime() < until) {
              next(id);
            } else {
              idle.countDown();
            }
          });
    }

    private void write(int id, Runnable done) {
      try {
        log.write(id, ++sequenceNrs[id], payload, done);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    }
  }
}
