package io.pekkoraft.bench;

import com.typesafe.config.ConfigUtil;
import io.pekkoraft.cluster.ManyGroupsBenchmark;
import io.pekkoraft.failover.compare.Ratio;
import io.pekkoraft.failover.compare.Samples;
import io.pekkoraft.largestate.LargeJournalBenchmark;
import io.pekkoraft.largestate.LargeStateBenchmark;
import io.pekkoraft.largestate.ManyKeysBenchmark;
import io.pekkoraft.testing.Postgresql;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.transport.tls.GroupSecret;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Measures a group of three embedded members, connected over loopback. Each has its own data
 * directory and write-ahead log, and flushes every commit. {@code bin/benchmark} runs this class,
 * and docs/performance.md explains the output.
 */
public final class ClusterBenchmark {
  private static final long REPORT_SECONDS = 5;
  private static final long START_MILLIS = 60_000;
  private static final int SMALL_BYTES = 16;
  private static final int FILLING_OUTSTANDING = 1024;

  /** A result is unreliable if other processes used at least this share of the CPU time. */
  private static final double MUCH_OTHER_WORK = 0.05;

  private static final String ROW = "| %s | %s | %s | %s | %s | %s | %s | %s | %s |%n";
  private static final PrintStream OUT = System.out;

  /**
   * True while a comparison with another system may start more child processes. The shutdown hook
   * keeps killing children until this is false; the comparison ends when it loses one of them.
   */
  private static volatile boolean startsProcesses;

  private final Options options;
  private final List<String> unreliableRows = new ArrayList<>();

  private ClusterBenchmark(Options options) {
    this.options = options;
  }

  public static void main(String[] arguments) throws Exception {
    Locale.setDefault(Locale.ROOT);
    try {
      Options options = Options.parse(arguments);
      create(options.directory());
      HeapWatch.start();
      new ClusterBenchmark(options).run();
    } catch (IllegalArgumentException | IllegalStateException wrong) {
      System.err.println("benchmark: " + wrong.getMessage());
      System.exit(2);
    } catch (CompletionException | ExecutionException ended) {
      System.err.println("benchmark: " + ended.getCause());
      System.exit(1);
    }
  }

  /** Creates the directory, and a shutdown hook that kills child processes and deletes it. */
  private static void create(Path directory) throws IOException {
    Files.createDirectories(directory.toAbsolutePath().getParent());
    try {
      Files.createDirectory(directory);
    } catch (FileAlreadyExistsException exists) {
      throw new IllegalArgumentException(
          directory
              + " exists: another benchmark runs, or was killed. Delete it, or name another one"
              + " with --directory");
    }
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  killChildren();
                  Postgresql.abortIn(directory);
                  delete(directory);
                },
                "delete"));
  }

  private static void killChildren() {
    boolean more;
    do {
      more = startsProcesses;
      List<ProcessHandle> children = ProcessHandle.current().children().toList();
      children.forEach(ProcessHandle::destroyForcibly);
      children.forEach(child -> child.onExit().join());
    } while (more);
  }

  private void measureLarge(Options.Large what) throws Exception {
    Path directory = options.directory().toAbsolutePath();
    Optional<Path> otherDisk = options.otherDisk().map(Path::toAbsolutePath);
    if (otherDisk.isPresent()) {
      create(otherDisk.get());
    }
    int size = options.size();
    ManyGroupsBenchmark groups =
        new ManyGroupsBenchmark(
            directory,
            size,
            Duration.ofSeconds(options.warmUpSeconds()),
            Duration.ofSeconds(Math.max(1, options.seconds())));
    switch (what) {
      case GROUPS -> groups.measureGroups();
      case IDLE_CLIENTS -> groups.measureClients();
      case JOURNAL_IDS -> new LargeJournalBenchmark(size).run(directory);
      case STATE_MIB -> new LargeStateBenchmark(directory, otherDisk.orElse(directory), size).run();
      case KEYS -> ManyKeysBenchmark.run(directory, size);
      case TENFOLD -> {
        describeMachine();
        new Tenfold(options).run();
      }
      case TIMERS -> {
        describeMachine();
        try (var members = new TimersAndWatches(directory, OUT)) {
          members.run(size);
        }
      }
      case WAITERS -> {
        describeMachine();
        try (var processes = new Waiters(directory, OUT)) {
          processes.run(size);
        }
      }
      case ASK, JGROUPS, POSTGRESQL, POSTGRESQL_UNSHARDED -> {
        describeMachine();
        OUT.println(options.delays().describe());
        startsProcesses = true;
        try {
          if (what == Options.Large.ASK) {
            new CoreComparison(options)
                .run(LoadProcess.Kind.RAFT_RECORDS, LoadProcess.Kind.JGROUPS_RECORDS);
          } else if (what == Options.Large.JGROUPS) {
            new CoreComparison(options)
                .run(LoadProcess.Kind.RAFT_GROUP, LoadProcess.Kind.JGROUPS_GROUP);
          } else {
            new JournalComparison(options, what == Options.Large.POSTGRESQL).run();
          }
        } finally {
          startsProcesses = false;
        }
      }
    }
  }

  private void run() throws Exception {
    if (options.large().isPresent()) {
      measureLarge(options.large().get());
      return;
    }
    if (options.writes() > 0) {
      try (Group group = open("writes")) {
        runWrites(group);
      }
      return;
    }
    describeMachine();
    describeRows();
    OUT.printf(
        ROW,
        "",
        "writes/s",
        "p50 ms",
        "p99 ms",
        "p99.9 ms",
        "longest ms",
        "CPU µs/write",
        "flushes/write",
        "other work");
    OUT.println("|---|---:|---:|---:|---:|---:|---:|---:|---:|");
    if (options.typedRounds() > 0) {
      compare(options.typedRounds(), "byte API", "typed API", TypedCounter.SETTINGS);
    } else if (options.secretRounds() > 0) {
      compare(options.secretRounds(), "plain group", "group with TLS", settingsWithSecret());
    } else {
      measureRows();
    }
    if (!unreliableRows.isEmpty()) {
      OUT.printf(
          "%nOther work took more than %.0f %% of the machine's CPU, so these rows are unreliable:"
              + " %s.%n",
          100 * MUCH_OTHER_WORK, String.join("; ", unreliableRows));
    }
  }

  private void measureRows() throws Exception {
    if (options.seconds() > 0) {
      measureWrites();
    }
    if (options.kills() > 0) {
      measureKills();
    }
    if (options.restarts() > 0) {
      measureRestarts();
    }
  }

  private Group open(String name) throws IOException {
    return open(name, "");
  }

  private Group open(String name, String settings) throws IOException {
    return options.processes() == 3
        ? openProcesses(name, settings)
        : new OneProcess(directory(name), settings + "\n" + options.settings());
  }

  private ThreeProcesses openProcesses(String name, String settings) throws IOException {
    return new ThreeProcesses(
        directory(name), settings + "\n" + options.settings(), options.heap());
  }

  private Path directory(String name) {
    return options.directory().toAbsolutePath().resolve(name);
  }

  private void describeMachine() throws IOException {
    OtherWork others = new OtherWork();
    Histogram flushes = FlushProbe.run(options.directory());
    OUT.printf(
        "%d cores, JDK %s, %s %s; a flush of 4 KiB takes %.2f ms (p99 %.2f); other work takes %s"
            + " of the CPU%n",
        Runtime.getRuntime().availableProcessors(),
        System.getProperty("java.version"),
        System.getProperty("os.name"),
        System.getProperty("os.arch"),
        flushes.getValueAtPercentile(50) / 1e6,
        flushes.getValueAtPercentile(99) / 1e6,
        percent(others.share()));
  }

  private void describeRows() {
    OUT.printf(
        "three members in %s; %d s for each row of writes, after %d s to warm up%n%n",
        options.processes() == 3 ? "a process each, heap " + options.heap() : "one process",
        options.seconds(),
        options.warmUpSeconds());
  }

  private static String percent(double share) {
    return Double.isNaN(share) ? "?" : String.format("%.0f %%", 100 * share);
  }

  /** Formats the CPU share of other processes, and marks the row as unreliable if it is high. */
  private String checkOtherWork(String row, OtherWork others) {
    double share = others.share();
    if (share < MUCH_OTHER_WORK || Double.isNaN(share)) {
      return percent(share);
    }
    unreliableRows.add(row);
    return "**" + percent(share) + "**";
  }

  private void warmUp(Group group) throws InterruptedException, ExecutionException {
    group.start(load(64, 256, Math.max(1, options.warmUpSeconds()))).get();
  }

  private static Load load(int outstanding, int payloadBytes, int seconds) {
    return Load.forMillis(outstanding, payloadBytes, TimeUnit.SECONDS.toMillis(seconds));
  }

  private void measureWrites() throws Exception {
    try (Group group = open("writes")) {
      warmUp(group);
      for (Load row : options.rows()) {
        measureWrites(group, row, "");
      }
      for (Load row : options.reads()) {
        measureWrites(group, row, "");
      }
    }
    delete(directory("writes"));
  }

  /**
   * Compares two groups, of which the second has further settings. The two take turns, because the
   * speed of a machine changes from minute to minute.
   */
  private void compare(int rounds, String firstName, String secondName, String settings)
      throws Exception {
    Load row = load(options.outstandingWrites(), options.payloadBytes(), options.seconds());
    double[] ofFirst = new double[rounds];
    double[] ofSecond = new double[rounds];
    try (Group first = open("first");
        Group second = open("second", settings)) {
      warmUp(first);
      warmUp(second);
      for (int round = 0; round < rounds; round++) {
        ofFirst[round] = measureWrites(first, row, firstName + ", ").writesPerSecond();
        ofSecond[round] = measureWrites(second, row, secondName + ", ").writesPerSecond();
      }
    }
    long firstRate = Math.round(Turns.median(ofFirst));
    long secondRate = Math.round(Turns.median(ofSecond));
    OUT.printf(
        "%nThe %s reaches %s of the %s's writes: the medians are %,d and %,d a second.%n",
        secondName, Ratio.of(secondRate, firstRate), firstName, secondRate, firstRate);
  }

  private String settingsWithSecret() throws IOException {
    Path file = Files.writeString(directory("secret"), GroupSecret.random());
    return "include classpath(\"pekko-raft-secret.conf\")\npekko-raft.secret.file = "
        + ConfigUtil.quoteString(file.toString());
  }

  private LoadResult measureWrites(Group group, Load row, String prefix)
      throws InterruptedException, ExecutionException {
    int outstanding = row.outstanding();
    int payloadBytes = row.payloadBytes();
    group.start(load(outstanding, payloadBytes, 1).of(row.kind())).get();
    OtherWork others = new OtherWork();
    Usage before = group.usage();
    LoadResult result =
        group.start(load(outstanding, payloadBytes, options.seconds()).of(row.kind())).get();
    Usage after = group.usage();
    if (result.writes() == 0) {
      throw new IllegalStateException("no write of " + payloadBytes + " bytes was committed");
    }
    String name =
        "%s%s%,d bytes, %,d outstanding%s%s"
            .formatted(
                prefix,
                switch (row.kind()) {
                  case WRITES, KEYED_WRITES -> "";
                  case READS -> "reads, ";
                  case ROUND_TRIPS -> "messages to a member and back, ";
                },
                payloadBytes,
                outstanding,
                result.failures() == 0 ? "" : ", %,d failed".formatted(result.failures()),
                before.term() == after.term()
                    ? ""
                    : ", terms %d to %d".formatted(before.term(), after.term()));
    OUT.printf(
        ROW,
        name,
        "%,.0f".formatted(result.writesPerSecond()),
        "%.2f".formatted(result.p50Millis()),
        "%.2f".formatted(result.p99Millis()),
        "%.2f".formatted(result.p999Millis()),
        "%.1f".formatted(result.maxMillis()),
        "%.1f".formatted((after.cpuNanos() - before.cpuNanos()) / 1e3 / result.writes()),
        "%.3f".formatted((after.flushes() - before.flushes()) / 3.0 / result.writes()),
        checkOtherWork(name, others));
    return result;
  }

  private void measureKills() throws Exception {
    Samples samples = new Samples();
    SplittableRandom random = new SplittableRandom(1);
    OtherWork others;
    try (ThreeProcesses group = openProcesses("kills", "")) {
      warmUp(group);
      others = new OtherWork();
      for (int i = 0; i < options.kills(); i++) {
        int leader = group.awaitComplete();
        // A restarted member does not vote for one election timeout. The jitter keeps the kills
        // out of phase with the heartbeats.
        Waiting.letPass(Duration.ofMillis(1000 + random.nextInt(100)));
        samples.add(group.kill(leader));
      }
    }
    printTimes("kill -9 of the leader, %,d times".formatted(options.kills()), samples, others);
    delete(directory("kills"));
  }

  private void measureRestarts() throws Exception {
    Samples samples = new Samples();
    OtherWork others;
    long retained;
    // With the default limit, the members would compact their logs before the restart.
    try (ThreeProcesses group =
        openProcesses("restarts", "pekko-raft.retained-log-bytes = 1 GiB")) {
      group
          .start(
              new Load(
                  FILLING_OUTSTANDING, SMALL_BYTES, TimeUnit.DAYS.toMillis(1), options.entries()))
          .get();
      group.awaitComplete();
      retained = Math.min(group.retained(), options.entries());
      others = new OtherWork();
      for (int i = 0; i < options.restarts(); i++) {
        samples.add(group.restart());
        group.awaitComplete();
      }
    }
    printTimes(
        "restart of all with %,d entries, %,d times".formatted(retained, options.restarts()),
        samples,
        others);
    delete(directory("restarts"));
  }

  private void printTimes(String name, Samples samples, OtherWork others) {
    OUT.printf(
        ROW,
        name,
        "",
        Samples.millis(samples.quantileNanos(0.5)),
        Samples.millis(samples.quantileNanos(0.99)),
        "",
        Samples.millis(samples.quantileNanos(1)),
        "",
        "",
        checkOtherWork(name, others));
  }

  private void runWrites(Group group) throws Exception {
    int outstanding = options.outstandingWrites();
    OUT.printf(
        "%,d writes of %d bytes, %d outstanding, %d processes; load average %.1f%n",
        options.writes(), options.payloadBytes(), outstanding, options.processes(), loadAverage());
    OUT.println("| after s | applied by all | most heap MiB | disk MiB of all three |");
    OUT.println("|---|---|---|---|");
    group.start(new Load(1, options.payloadBytes(), START_MILLIS, 1)).get();
    long start = System.nanoTime();
    Usage before = group.usage();
    CompletableFuture<LoadResult> running =
        group.start(
            new Load(
                outstanding,
                options.payloadBytes(),
                TimeUnit.DAYS.toMillis(1),
                options.writes(),
                options.kindOfWrites()));
    long mostDisk = 0;
    while (!isDone(running)) {
      mostDisk = Math.max(mostDisk, report(group, start));
    }
    LoadResult result = running.get();
    group.awaitApplied(result.writes());
    mostDisk = Math.max(mostDisk, report(group, start));
    Usage after = group.usage();
    OUT.printf(
        "%n%,d writes in %.1f s: %,.0f a second, p50 %.2f ms, p99 %.2f, p99.9 %.2f, longest %.0f;"
            + " %d failed; CPU %.1f µs a write; most heap after a collection %d MiB,"
            + " most disk %d MiB; load average %.1f%n",
        result.writes(),
        result.seconds(),
        result.writesPerSecond(),
        result.p50Millis(),
        result.p99Millis(),
        result.p999Millis(),
        result.maxMillis(),
        result.failures(),
        (after.cpuNanos() - before.cpuNanos()) / 1e3 / result.writes(),
        after.heapBytes() >> 20,
        mostDisk >> 20,
        loadAverage());
    if (options.kindOfWrites() == Load.Kind.KEYED_WRITES && result.failures() > 0) {
      OUT.printf(
          "A table of so many keys sustains %,d writes a second, if each key is kept for %d"
              + " minutes.%n",
          result.writes() / ClosedLoop.KEYS_KEPT.toSeconds(), ClosedLoop.KEYS_KEPT.toMinutes());
    }
  }

  private static boolean isDone(CompletableFuture<LoadResult> running)
      throws InterruptedException, ExecutionException {
    try {
      running.get(REPORT_SECONDS, TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException goesOn) {
      return false;
    }
  }

  private long report(Group group, long start) throws IOException {
    Usage usage = group.usage();
    long disk = size(options.directory());
    OUT.printf(
        "| %.0f | %,d | %d | %d |%n",
        (System.nanoTime() - start) / 1e9, usage.applied(), usage.heapBytes() >> 20, disk >> 20);
    return disk;
  }

  private static double loadAverage() {
    return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
  }

  private static List<Path> walk(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted(Comparator.reverseOrder()).toList();
    } catch (UncheckedIOException | NoSuchFileException changedMeanwhile) {
      return List.of();
    }
  }

  private static long size(Path directory) throws IOException {
    long bytes = 0;
    for (Path file : walk(directory)) {
      bytes += sizeOf(file);
    }
    return bytes;
  }

  /** Returns 0 for a file that was deleted after it was listed. */
  private static long sizeOf(Path file) throws IOException {
    try {
      return Files.isRegularFile(file) ? Files.size(file) : 0;
    } catch (NoSuchFileException goneMeanwhile) {
      return 0;
    }
  }

  static void delete(Path directory) {
    try {
      for (Path file : walk(directory)) {
        Files.deleteIfExists(file);
      }
    } catch (IOException stays) {
      System.err.println("benchmark: cannot delete " + stays.getMessage());
    }
  }
}
