package io.pekkoraft.largestate;

import static java.util.stream.Collectors.joining;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.ChildProcesses;
import io.pekkoraft.failover.Report;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs three founders and a newcomer as processes, with a round-trip time of 10 ms between them.
 */
final class LargeGroup implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(5);
  static final Duration ROUND_TRIP = Duration.ofMillis(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** Keeps the newcomer from taking the founders' CPU time, as if it had its own machine. */
  private static final List<String> LOW_PRIORITY = List.of("nice", "-n", "10");

  /**
   * Gives the {@link DelayedPort} proxy enough heap to avoid garbage collections, which pause all
   * links for tens of milliseconds.
   */
  private static final List<String> UNCOLLECTED =
      List.of("-XX:+UseSerialGC", "-Xms512m", "-Xmx512m", "-Xmn448m", "-XX:+AlwaysPreTouch");

  /** A member counts as caught up if it lags by at most half a second of writes. */
  private static final int MAX_LAG = 250;

  /** Enough entries for a snapshot to compact the log, so that a new member needs the snapshot. */
  private static final int LONG_LOG = 4_000;

  record Status(boolean leads, boolean votes, long term, long first, long last, long applied) {}

  /** The length and checksum of a snapshot of the state. */
  record Content(long length, long checksum) {}

  private final Path directory;
  private final Path newcomerDirectory;
  private final StateKind kind;
  private final List<String> options;
  private final ChildProcess links;
  private final ChildProcesses processes = new ChildProcesses();
  private final BareFlushes flushes;
  private final Queue<Report> reports = new ConcurrentLinkedQueue<>();
  final List<Member> founders = List.of(new Member("a"), new Member("b"), new Member("c"));
  final Member newcomer = new Member("d");

  /** Warm-up members, one for each founder, that join and leave before any measurement. */
  final List<Member> guests = List.of(new Member("e"), new Member("f"), new Member("g"));

  /**
   * @param newcomerDirectory the directory for the newcomer's data and state, possibly on another
   *     disk
   * @param heap the heap size of each member. Members also inherit the {@code pekko-raft.*} system
   *     properties.
   */
  LargeGroup(Path directory, Path newcomerDirectory, StateKind kind, String heap)
      throws IOException {
    this.directory = Files.createDirectories(directory);
    this.newcomerDirectory = newcomerDirectory;
    this.kind = kind;
    this.options = new ArrayList<>(List.of("-Xmx" + heap));
    for (String name : System.getProperties().stringPropertyNames()) {
      if (name.startsWith("pekko-raft.")) {
        options.add("-D" + name + "=" + System.getProperty(name));
      }
    }
    this.flushes = new BareFlushes(directory.resolve("flushes"), reports::add);
    this.links =
        ChildProcess.start(
            List.of(),
            UNCOLLECTED,
            DelayedPort.class,
            all().map(member -> member.delayedPort + ":" + member.transportPort).toList(),
            directory.resolve("links.log"),
            report -> {});
  }

  /** Starts the founders, and adds the given number of blocks or keys. */
  void found(int size) throws Exception {
    for (Member founder : founders) {
      founder.start();
    }
    add(size);
  }

  void add(int size) throws Exception {
    leader().ask("add " + size);
    awaitAllApplied();
  }

  List<Member> running() {
    return all().filter(member -> processes.has(member.id)).toList();
  }

  private Stream<Member> all() {
    return Stream.of(founders, List.of(newcomer), guests).flatMap(List::stream);
  }

  Member leader() throws Exception {
    List<Member> leaders = new ArrayList<>();
    await(
        "a leader",
        () -> {
          for (Member member : running()) {
            if (member.status().leads()) {
              leaders.add(member);
            }
          }
          return !leaders.isEmpty();
        });
    return leaders.get(0);
  }

  /** Turns the {@link SteadyWrites} of all members on or off. */
  void write(boolean on) throws InterruptedException {
    for (Member member : running()) {
      member.ask("write " + on);
    }
  }

  /** Waits until all members have applied the whole log. Writes must be turned off. */
  void awaitAllApplied() throws Exception {
    for (Member member : running()) {
      await(
          member.id + " has applied all",
          () -> member.status().applied() >= leader().status().last());
    }
  }

  /**
   * Writes enough entries for the next snapshots to compact the log. The commands that add blocks
   * take very little space in the log.
   */
  void writeLongLog() throws Exception {
    write(true);
    await("a long log", () -> leader().status().last() >= LONG_LOG);
    write(false);
  }

  void snapshots() throws InterruptedException {
    for (Member founder : founders) {
      founder.snapshot();
    }
  }

  /**
   * Kills the leader when the newcomer has fetched a third of the state, whose size is {@code mib}
   * MiB.
   */
  void killLeaderDuringFetch(int mib) throws Exception {
    await(
        "a third of the snapshot", () -> newcomer.receivedBytes() > (long) mib * Blocks.BLOCK / 3);
    leader().kill();
  }

  void awaitVotes(Member member) {
    await(
        member.id + " has caught up, and votes",
        () -> {
          long last = leader().status().last();
          Status status = member.status();
          return status.votes() && status.applied() >= last - MAX_LAG;
        });
  }

  /** Returns the reports of the given kind that all members have sent so far. */
  List<Report> reports(String name) {
    return reports.stream().filter(report -> report.kind().equals(name)).toList();
  }

  void await(String wanted, Callable<Boolean> condition) {
    Waiting.until(
        Waiting.await(wanted).atMost(PATIENCE).pollInterval(POLL_INTERVAL),
        condition,
        () -> "The logs are in " + directory);
  }

  @Override
  public void close() {
    running().forEach(Member::kill);
    links.end();
    flushes.close();
  }

  /** Controls a {@link LargeStateMember} process. */
  final class Member {
    private final String id;
    private final int port = FreePorts.take();
    private final int transportPort = FreePorts.take();
    private final int delayedPort = FreePorts.take();
    private final BlockingQueue<Report> answers = new LinkedBlockingQueue<>();

    private Member(String id) {
      this.id = id;
    }

    void start() throws IOException {
      processes.put(
          id,
          ChildProcess.start(
              equals(newcomer) ? LOW_PRIORITY : List.of(),
              options,
              LargeStateMember.class,
              List.of(kind.name(), disk().resolve(id + ".state").toString(), settings()),
              log(),
              report -> (report.kind().equals("answer") ? answers : reports).add(report)));
    }

    private Path disk() {
      return founders.contains(this) ? directory : newcomerDirectory;
    }

    private String settings() {
      boolean joins = !founders.contains(this);
      String members =
          Stream.concat(founders.stream(), Stream.of(this))
              .distinct()
              .map(one -> "{ id = %s, host = 127.0.0.1, port = %d }".formatted(one.id, one.port))
              .collect(joining(", "));
      return """
      include classpath("pekko-raft-application.conf")
      pekko.actor.provider = remote
      pekko.logger-startup-timeout = 60 s  # the logger starts slowly on a busy machine
      pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
      pekko-raft.lane { port = %d, bind-port = %d }
      pekko-raft.node { id = %s, data-dir = "%s", join = %b, members = [ %s ] }
      """
          .formatted(port, delayedPort, transportPort, id, disk().resolve(id), joins, members);
    }

    /** Acts like {@code kill -9}. */
    void kill() {
      processes.end(id);
    }

    Status status() throws InterruptedException {
      Report answer = ask("status");
      return new Status(
          Boolean.parseBoolean(answer.text(0)),
          Boolean.parseBoolean(answer.text(1)),
          answer.number(2),
          answer.number(3),
          answer.number(4),
          answer.number(5));
    }

    Content content() throws InterruptedException {
      Report answer = ask("content");
      return new Content(answer.number(0), answer.number(1));
    }

    void lead() throws Exception {
      await(
          id + " leads",
          () -> {
            leader().ask("hand-over " + id);
            return status().leads();
          });
    }

    /** Kills this member and removes it from the group. */
    void remove() throws Exception {
      kill();
      await(id + " is removed", () -> Boolean.parseBoolean(leader().ask("remove " + id).text(0)));
    }

    void snapshot() throws InterruptedException {
      ask("snapshot");
    }

    /** Returns the heap in use after a garbage collection. */
    long heapBytes() throws InterruptedException {
      return ask("heap").number(0);
    }

    /** Returns the size of the partly received snapshot. */
    long receivedBytes() throws IOException {
      try (Stream<Path> files = Files.walk(disk().resolve(id))) {
        return files
            .filter(file -> file.getFileName().toString().startsWith("temporary-received-"))
            .mapToLong(file -> file.toFile().length())
            .sum();
      } catch (NoSuchFileException | UncheckedIOException notNow) {
        return 0;
      }
    }

    /**
     * Counts the distinct snapshots that this member began to fetch. Only fetches from members that
     * are still running count.
     */
    long fetches() throws IOException {
      return Files.readAllLines(log()).stream()
          .filter(line -> line.contains("fetches the snapshot up to "))
          .filter(line -> running().stream().anyMatch(one -> line.endsWith(" from " + one.id)))
          .map(line -> line.replaceAll(".* up to (\\d+),.*", "$1"))
          .distinct()
          .count();
    }

    private Path log() {
      return directory.resolve(id + ".log");
    }

    private Report ask(String question) throws InterruptedException {
      ChildProcess asked = processes.get(id);
      asked.tell(question);
      long end = System.nanoTime() + PATIENCE.toNanos();
      while (asked.isAlive() && System.nanoTime() - end < 0) {
        Report answer = answers.poll(1, TimeUnit.SECONDS);
        if (answer != null) {
          return answer;
        }
      }
      throw new AssertionError("'" + question + "' was not answered: see " + log());
    }
  }
}
