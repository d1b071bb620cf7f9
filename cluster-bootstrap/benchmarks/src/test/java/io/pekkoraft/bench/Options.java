package io.pekkoraft.bench;

import io.pekkoraft.bench.Load.Kind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The command-line options, which {@code bin/benchmark --help} explains. */
final class Options {
  private static final List<Load> ROWS =
      List.of(row(1, 256), row(64, 256), row(1024, 256), row(64, 4096), row(1024, 4096));

  /** A long measurement that runs instead of the standard table. */
  enum Large {
    GROUPS,
    IDLE_CLIENTS,
    JOURNAL_IDS,
    STATE_MIB,
    KEYS,
    TENFOLD,
    TIMERS,
    WAITERS,
    JGROUPS,
    ASK,
    POSTGRESQL,
    POSTGRESQL_UNSHARDED
  }

  private @Nullable Large large;
  private int size;
  private @Nullable Path otherDisk;
  private List<Integer> outstanding = List.of(1024, 64, 1);
  private int payloadBytes = 256;
  private boolean rowsGiven;
  private List<Integer> reads = List.of();
  private int seconds;
  private int warmUpSeconds;
  private int kills;
  private int restarts;
  private int entries = 1_000_000;
  private int processes = 3;
  private String heap = "512m";
  private int writes;
  private Load.Kind kindOfWrites = Load.Kind.WRITES;
  private int typedRounds;
  private int secretRounds;
  private double flushMillis;
  private double roundTripMillis;
  private Path directory = Path.of("target", "cluster-benchmark");
  private final List<String> settings = new ArrayList<>();

  private Options(boolean thorough) {
    seconds = thorough ? 30 : 5;
    warmUpSeconds = thorough ? 30 : 8;
    kills = thorough ? 100 : 6;
    restarts = thorough ? 5 : 1;
  }

  /**
   * @throws IllegalArgumentException if an argument is invalid; the message names it
   */
  static Options parse(String[] arguments) {
    List<String> rest = new ArrayList<>(List.of(arguments));
    Options options = new Options(rest.remove("--long"));
    boolean journals = Stream.of("--postgresql", "--postgresql-unsharded").anyMatch(rest::contains);
    boolean compares = journals || rest.contains("--jgroups") || rest.contains("--ask");
    if (compares) {
      options.seconds = journals ? 30 : 2;
      options.warmUpSeconds = journals ? 70 : 40;
    }
    for (int i = 0; i < rest.size(); i += 2) {
      options.set(rest.get(i), i + 1 < rest.size() ? rest.get(i + 1) : "");
    }
    if (!compares && !options.delays().equals(Delays.NONE)) {
      throw new IllegalArgumentException(
          "--flush-ms and --round-trip-ms need --ask, --jgroups, --postgresql or"
              + " --postgresql-unsharded");
    }
    return options;
  }

  private void set(String name, String value) {
    switch (name) {
      case "--outstanding" -> {
        outstanding =
            Arrays.stream(value.split(",", -1)).map(one -> number(name, one, 1, 8192)).toList();
        rowsGiven = true;
      }
      case "--reads" ->
          reads =
              Arrays.stream(value.split(",", -1)).map(one -> number(name, one, 1, 8192)).toList();
      case "--payload" -> {
        payloadBytes = number(name, value, 0, 1 << 30);
        rowsGiven = true;
      }
      case "--seconds" -> seconds = number(name, value, 0, 86_400);
      case "--warm-up" -> warmUpSeconds = number(name, value, 0, 86_400);
      case "--kills" -> kills = number(name, value, 0, 100_000);
      case "--restarts" -> restarts = number(name, value, 0, 100_000);
      case "--entries" -> entries = number(name, value, 1, 1_000_000_000);
      case "--processes" -> processes = processes(value);
      case "--heap" -> heap = given(name, value);
      case "--writes" -> writes = number(name, value, 0, Integer.MAX_VALUE);
      case "--keyed-writes" -> {
        writes = number(name, value, 1, Integer.MAX_VALUE);
        kindOfWrites = Load.Kind.KEYED_WRITES;
      }
      case "--typed" -> typedRounds = number(name, value, 0, 1000);
      case "--secret" -> secretRounds = number(name, value, 0, 1000);
      case "--groups" -> measure(Large.GROUPS, number(name, value, 2, 100_000));
      case "--idle-clients" -> measure(Large.IDLE_CLIENTS, number(name, value, 2, 100_000));
      case "--journal-ids" ->
          measure(Large.JOURNAL_IDS, number(name, value, 10_000, Integer.MAX_VALUE));
      case "--state-mib" -> measure(Large.STATE_MIB, number(name, value, 256, 1 << 20));
      case "--keys" -> measure(Large.KEYS, number(name, value, 10, Integer.MAX_VALUE));
      case "--tenfold" -> measure(Large.TENFOLD, number(name, value, 100, 100_000));
      case "--timers" -> measure(Large.TIMERS, number(name, value, 1000, 100_000));
      case "--waiters" -> measure(Large.WAITERS, number(name, value, 1, 5_000));
      case "--ask" -> measure(Large.ASK, number(name, value, 1, 1000));
      case "--jgroups" -> measure(Large.JGROUPS, number(name, value, 1, 1000));
      case "--postgresql" -> measure(Large.POSTGRESQL, number(name, value, 1, 1000));
      case "--postgresql-unsharded" ->
          measure(Large.POSTGRESQL_UNSHARDED, number(name, value, 1, 1000));
      case "--flush-ms" -> flushMillis = millis(name, value);
      case "--round-trip-ms" -> roundTripMillis = millis(name, value);
      case "--other-disk" -> otherDisk = Path.of(given(name, value));
      case "--directory" -> directory = Path.of(given(name, value));
      case "--set" -> settings.add(given(name, value));
      default -> throw new IllegalArgumentException("unknown: " + name);
    }
  }

  private void measure(Large what, int size) {
    this.large = what;
    this.size = size;
  }

  private static String given(String name, String value) {
    if (value.isEmpty()) {
      throw new IllegalArgumentException(name + " needs a value");
    }
    return value;
  }

  private static int number(String name, String value, int least, int most) {
    try {
      int number = Integer.parseInt(given(name, value));
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException notOne) {
      // Reported below.
    }
    throw new IllegalArgumentException(
        "%s takes numbers from %d to %d, not %s".formatted(name, least, most, value));
  }

  private static double millis(String name, String value) {
    if (!given(name, value).matches("[0-9]{1,2}(\\.[0-9]+)?")) {
      throw new IllegalArgumentException(
          name + " takes a number below 100, such as 2 or 0.3, not " + value);
    }
    return Double.parseDouble(value);
  }

  private static int processes(String value) {
    return switch (value) {
      case "1" -> 1;
      case "3" -> 3;
      default -> throw new IllegalArgumentException("--processes must be 1 or 3, not " + value);
    };
  }

  private static Load row(int outstanding, int payloadBytes) {
    return Load.forMillis(outstanding, payloadBytes, 0);
  }

  /** Returns the write loads to measure, each for {@link #seconds}. */
  List<Load> rows() {
    return rowsGiven ? givenRows() : ROWS;
  }

  /**
   * Returns one write load for each value of {@code --outstanding}, with the size from {@code
   * --payload}. An omitted option has its default value.
   */
  List<Load> givenRows() {
    return outstanding.stream().map(each -> row(each, payloadBytes)).toList();
  }

  /** Returns the read loads, preceded by a plain round trip as the lower bound for a read. */
  List<Load> reads() {
    Stream<Load> least = reads.stream().limit(1).map(any -> row(1, 0).of(Kind.ROUND_TRIPS));
    Stream<Load> rows = reads.stream().map(each -> row(each, payloadBytes).of(Kind.READS));
    return Stream.concat(least, rows).toList();
  }

  int seconds() {
    return seconds;
  }

  /** The duration of each single measurement in a comparison with another system. */
  int turnSeconds() {
    return Math.max(1, seconds);
  }

  int warmUpSeconds() {
    return warmUpSeconds;
  }

  /** How many times the leader is killed. */
  int kills() {
    return processes == 3 ? kills : 0;
  }

  /** How many times all members are restarted. */
  int restarts() {
    return processes == 3 ? restarts : 0;
  }

  /** The number of log entries at the time when all members are restarted. */
  int entries() {
    return entries;
  }

  int processes() {
    return processes;
  }

  Delays delays() {
    return new Delays(flushMillis, roundTripMillis);
  }

  String heap() {
    return heap;
  }

  /** The number of writes of a single long run, or 0 to measure the standard table. */
  int writes() {
    return writes;
  }

  Load.Kind kindOfWrites() {
    return kindOfWrites;
  }

  /**
   * The number of rounds that compare the byte API with the typed API; 0 if they are not compared.
   */
  int typedRounds() {
    return typedRounds;
  }

  /** The number of rounds that compare plain TCP with TLS; 0 if they are not compared. */
  int secretRounds() {
    return secretRounds;
  }

  int outstandingWrites() {
    return outstanding.get(0);
  }

  int payloadBytes() {
    return payloadBytes;
  }

  Optional<Large> large() {
    return Optional.ofNullable(large);
  }

  /**
   * The value of the option that selected the {@link #large} measurement, such as N in {@code
   * --groups N}.
   */
  int size() {
    return size;
  }

  Optional<Path> otherDisk() {
    return Optional.ofNullable(otherDisk);
  }

  Path directory() {
    return directory;
  }

  String settings() {
    return String.join("\n", settings);
  }
}
