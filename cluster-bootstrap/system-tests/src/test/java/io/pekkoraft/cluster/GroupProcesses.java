package io.pekkoraft.cluster;

import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.ChildProcesses;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;

/**
 * Runs three {@link ManyGroupsProcess}es, each with one member of every group, and optionally an
 * {@link IdleClientsProcess}. A process starts a group when it is first asked about that group.
 */
final class GroupProcesses implements AutoCloseable {
  static final List<String> IDS = List.of("a", "b", "c");
  static final Duration PATIENCE = Duration.ofMinutes(4);

  /**
   * An idle group sleeps, which means that it sends no heartbeats. Within this time, each sleeping
   * group wakes once and each idle client polls once.
   */
  static final Duration SLEEP_CYCLE = Duration.ofSeconds(30);

  /** How the groups are formed, and what they do when they are idle. */
  enum Kind {
    AWAKE("pekko-raft.sleep.after = off, pekko-raft.direct-completion = on"),

    /** The heartbeats of a thousand groups at the default rate leave two cores no time to spare. */
    AWAKE_AT_HALF_RATE(
        AWAKE.settings + ", pekko-raft { heartbeat-interval = 100 ms, election-timeout = 1 s }"),
    DEFAULT(""),
    SLEEPING("pekko-raft.sleep.after = 500 ms, pekko-raft.direct-completion = on"),

    /** Sleeping groups formed by node a alone. Node b joins as a voter, and node c as a learner. */
    GROWN(SLEEPING.settings),
    WITH_SLEEPING_CLIENTS("pekko-raft.sleep { after = 500 ms, clients = on }");

    private final String settings;

    Kind(String settings) {
      this.settings = settings;
    }
  }

  record Running(ChildProcess process, BlockingQueue<Long> answers) {}

  private final Path directory;
  private final Kind kind;
  private final List<Integer> ports = FreePorts.take(IDS.size() + 1);
  private final ChildProcesses processes = new ChildProcesses();
  private final List<Running> members = new ArrayList<>();

  GroupProcesses(Path directory, Kind kind) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.kind = kind;
    for (String id : IDS) {
      boolean joins = kind == Kind.GROWN && !id.equals("a");
      String node =
          "id = %s, data-dir = \"%s\", join = %b, learner = %b"
              .formatted(id, directory.resolve(id), joins, joins && id.equals("c"));
      List<String> listed = kind == Kind.GROWN && !joins ? List.of(id) : IDS;
      members.add(start(ManyGroupsProcess.class, id, port(id), listed, node));
    }
  }

  /** Returns the member processes that have not been killed, in the order of {@link #IDS}. */
  List<Running> members() {
    return List.copyOf(members);
  }

  Running startClients() throws IOException {
    return start(IdleClientsProcess.class, "clients", ports.get(IDS.size()), IDS, "");
  }

  void kill(Running member) {
    member.process().end();
    members.remove(member);
  }

  Running leaderOfMost(int groups) throws InterruptedException {
    TreeMap<Long, Running> byCount = new TreeMap<>();
    for (Running one : members) {
      byCount.put(ask(one, "led", groups), one);
    }
    return byCount.lastEntry().getValue();
  }

  void awaitLeaders(int groups) {
    awaitLeaders(groups, PATIENCE);
  }

  void awaitLeaders(int groups, Duration patience) {
    await("all groups are led")
        .atMost(patience)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> sum("led", groups), led -> led == groups);
  }

  /** Waits until all groups have leaders, and each member knows the other two. */
  void awaitComplete(int groups) {
    awaitLeaders(groups);
    await("all groups have three members")
        .until(
            () -> sum("complete", groups), complete -> complete == (long) groups * members.size());
  }

  /** Returns a wait that polls slowly, for conditions that are expensive to check. */
  ConditionFactory await(String what) {
    return Waiting.await(what + "; the logs are in " + directory)
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(2));
  }

  /** Transfers the leadership of the first {@code groups} groups to the first process. */
  void handOver(int groups) throws InterruptedException {
    var unused = sum(members.subList(1, members.size()), "hand-over", groups);
  }

  /**
   * Returns the heap in KiB that each additional member takes. {@code heapOfOne} is the total heap
   * of the processes in bytes, measured while they ran only one group.
   */
  double kibOfEachMember(int groups, long heapOfOne) throws InterruptedException {
    return (sum("heap", groups) - heapOfOne) / 1024.0 / members.size() / (groups - 1);
  }

  long ask(Running asked, String question, int groups) throws InterruptedException {
    return sum(List.of(asked), question, groups);
  }

  /**
   * Asks each member process a question about the first {@code groups} groups, and adds up the
   * answers.
   */
  long sum(String question, int groups) throws InterruptedException {
    return sum(members, question, groups);
  }

  private long sum(List<Running> asked, String question, int groups) throws InterruptedException {
    asked.forEach(one -> one.process().tell(question + " " + groups));
    long sum = 0;
    for (Running one : asked) {
      Long answer = one.answers().poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      sum += Objects.requireNonNull(answer, "no answer to " + question + "; logs in " + directory);
    }
    return sum;
  }

  private Running start(Class<?> main, String name, int port, List<String> listed, String node)
      throws IOException {
    String addresses = ChildProcesses.members(listed, this::port);
    String configuration =
        """
        include classpath("pekko-raft-application.conf")
        pekko.actor.provider = remote
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko-raft.node { members = [ %s ], %s }
        %s
        """
            .formatted(port, addresses, node, kind.settings);
    BlockingQueue<Long> answers = new LinkedBlockingQueue<>();
    ChildProcess process =
        ChildProcess.start(
            List.of(),
            List.of("-Xms1g", "-Xmx1g"),
            main,
            List.of(configuration),
            directory.resolve(name + ".log"),
            report -> answers.add(report.number(0)));
    return new Running(processes.put(name, process), answers);
  }

  private int port(String id) {
    return ports.get(IDS.indexOf(id));
  }

  @Override
  public void close() {
    processes.endAll();
  }
}
