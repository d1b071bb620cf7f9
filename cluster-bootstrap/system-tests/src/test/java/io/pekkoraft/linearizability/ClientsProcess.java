package io.pekkoraft.linearizability;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.failover.Report;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.testkit.linearizability.KeyValueRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs clients in a separate process, which can be placed in the nodes' network. The clients send
 * requests to random nodes, and their histories are checked. The process answers these commands
 * until standard input is closed:
 *
 * <ul>
 *   <li>{@code leader}: reports the leader's id, or {@code -}.
 *   <li>{@code acknowledged}: counts the acknowledged operations.
 *   <li>{@code additions}: counts the acknowledged exactly-once increments.
 *   <li>{@code restarts N}: records that node N was killed. Send it before the restart.
 *   <li>{@code use N...}: restricts the clients to these nodes.
 *   <li>{@code pause}: reports the longest gap between replies, in ns, since the last such command.
 *   <li>{@code ready}: counts the nodes that have caught up.
 *   <li>{@code worst}: reports the highest latency in ns, and the number of violations. Latency
 *       includes retries, and is measured only once all nodes have been ready.
 *   <li>{@code stop}: stops the clients, checks their histories and reports the result.
 * </ul>
 */
final class ClientsProcess {
  /** Longer than a node takes to reply, even if the reply is "outcome unknown". */
  static final Duration TIMEOUT = Duration.ofMillis(2_500);

  private static final Duration CONVERGENCE = Duration.ofMinutes(3);
  private static final int MAX_ATTEMPTS = 20;

  /** The longest pause between two operations. Pauses leave CPU time for the members. */
  static final int MOST_IDLE_MILLIS = 10;

  private final List<String> addresses;
  private final CheckedKeys keys;

  /**
   * The number of restarts of each node. After a restart, a node's local reads may go back in time.
   */
  private final AtomicLongArray runs;

  private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);

  /** The time at which all nodes were first ready, or null until then. */
  private volatile @Nullable Long readyNanos;

  private final List<Thread> clients = new ArrayList<>();
  private final SessionClients sessions;
  private volatile List<Integer> used;
  private volatile boolean stopped;

  private ClientsProcess(List<String> addresses, int count, int countOfSessions) {
    this.addresses = addresses;
    this.keys = new CheckedKeys(count);
    this.sessions =
        new SessionClients(countOfSessions, this::usedAddresses, this::answered, keys::violated);
    this.runs = new AtomicLongArray(addresses.size());
    this.used = IntStream.range(0, addresses.size()).boxed().toList();
  }

  /**
   * @param arguments the seed, the number of plain clients, the number of session clients, this
   *     process's host, each node's HTTP {@code host:port}, and each node's actor system address
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    List<String> words = List.of(arguments);
    int count = Integer.parseInt(words.get(1));
    int countOfSessions = Integer.parseInt(words.get(2));
    List<String> nodes = words.subList(4, words.size());
    List<String> addresses = nodes.subList(0, nodes.size() / 2);
    ClientsProcess process = new ClientsProcess(addresses, count, countOfSessions);
    long seed = Long.parseLong(words.get(0));
    process.start(seed, count);
    if (countOfSessions > 0) {
      process.sessions.start(
          countOfSessions,
          new SplittableRandom(~seed),
          words.get(3),
          nodes.subList(nodes.size() / 2, nodes.size()));
    }
    process.listen();
    System.exit(0);
  }

  private void start(long seed, int count) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < count; i++) {
      OneClient client = new OneClient("client " + i, random.split());
      Thread thread = new Thread(client, client.name);
      thread.setDaemon(true);
      clients.add(thread);
      thread.start();
    }
  }

  private void listen() throws IOException, InterruptedException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.equals("leader")) {
        Report.say("leader", leader());
      } else if (line.equals("acknowledged")) {
        Report.say("acknowledged", keys.acknowledged());
      } else if (line.equals("additions")) {
        Report.say("additions", sessions.additions());
      } else if (line.startsWith("restarts ")) {
        runs.incrementAndGet(Integer.parseInt(line.substring("restarts ".length())));
        Report.say("noted");
      } else if (line.startsWith("use ")) {
        used = Stream.of(line.substring("use ".length()).split(" ")).map(Integer::valueOf).toList();
        Report.say("noted");
      } else if (line.equals("pause")) {
        Report.say("pause", keys.longestPauseNanos());
      } else if (line.equals("ready")) {
        Report.say("ready", ready());
      } else if (line.equals("worst")) {
        Report.say("worst", longestNanos.get(), keys.violations().size());
      } else if (line.equals("stop")) {
        judge();
      }
    }
  }

  private int any(SplittableRandom random) {
    List<Integer> now = used;
    return now.get(random.nextInt(now.size()));
  }

  private List<String> usedAddresses() {
    return used.stream().map(addresses::get).toList();
  }

  private int ready() throws InterruptedException {
    int ready = 0;
    for (String address : usedAddresses()) {
      ready += KeyValueHttp.isReady(address, TIMEOUT) ? 1 : 0;
    }
    if (ready == used.size() && readyNanos == null) {
      readyNanos = System.nanoTime();
    }
    return ready;
  }

  private void answered(long begunNanos) {
    Long ready = readyNanos;
    if (ready != null && begunNanos - ready >= 0) {
      longestNanos.accumulate(System.nanoTime() - begunNanos);
    }
  }

  private String leader() {
    for (String address : usedAddresses()) {
      String leader = new NodeClient(address).status().map(NodeStatus::leader).orElse("");
      if (!leader.isEmpty()) {
        return leader;
      }
    }
    return "-";
  }

  /** A client that runs one operation at a time. */
  private final class OneClient implements Runnable {
    private final String name;
    private final SplittableRandom random;
    private final long[] shown = new long[addresses.size()];
    private final long[] shownInRun = new long[addresses.size()];
    private int node;
    private long values;

    /**
     * The number of consecutive unanswered requests. Latency is measured from the first of them.
     */
    private int unanswered;

    private long begunNanos;

    OneClient(String name, SplittableRandom random) {
      this.name = name;
      this.random = random;
      this.node = any(random);
    }

    @Override
    public void run() {
      try {
        while (!stopped) {
          operation();
          Waiting.letPass(Duration.ofMillis(random.nextInt(MOST_IDLE_MILLIS)));
        }
      } catch (InterruptedException | RuntimeException unexpected) {
        keys.violated(name + " ended: " + unexpected);
      }
    }

    private void operation() throws InterruptedException {
      CheckedKeys.Started started = keys.start(name, random.nextInt(1 << 20), this::request);
      if (unanswered == 0) {
        if (random.nextInt(16) == 0) {
          checkLocalRead(any(random), started);
        }
        begunNanos = System.nanoTime();
      }
      KeyValueHttp.Answer answer = ask(started);
      for (int left = MAX_ATTEMPTS;
          answer.reply() == null && answer.certain() && left > 0 && !stopped;
          left--) {
        Waiting.letPass(Duration.ofMillis(random.nextInt(20, 200)));
        answer = ask(started);
      }
      answered(begunNanos);
      unanswered = answer.reply() == null ? unanswered + 1 : 0;
      started.ended(answer);
    }

    /** Sends a request. Switches to the next node after a failure, and occasionally at random. */
    private KeyValueHttp.Answer ask(CheckedKeys.Started started) throws InterruptedException {
      KeyValueHttp.Answer answer = KeyValueHttp.ask(addresses.get(node), started.request, TIMEOUT);
      if (answer.reply() == null || random.nextInt(64) == 0) {
        List<Integer> now = used;
        node = now.get((now.indexOf(node) + 1) % now.size());
      }
      return answer;
    }

    private KeyValueRequest request(String key) {
      return switch (random.nextInt(12)) {
        case 0 -> new KeyValueRequest.Delete(key);
        case 1, 2, 3, 4, 5 -> new KeyValueRequest.Put(key, name + "/" + ++values);
        default -> new KeyValueRequest.Get(key);
      };
    }

    private void checkLocalRead(int at, CheckedKeys.Started started) throws InterruptedException {
      long run = runs.get(at);
      KeyValueHttp.Local local =
          KeyValueHttp.readLocal(addresses.get(at), started.request.key(), TIMEOUT);
      if (local == null || run != runs.get(at)) {
        return;
      }
      if (shownInRun[at] == run && local.appliedIndex() < shown[at]) {
        keys.violated(
            "local reads of one process went back: node "
                + at
                + " from "
                + shown[at]
                + " to "
                + local.appliedIndex());
      }
      shown[at] = local.appliedIndex();
      shownInRun[at] = run;
      started.shown(local);
    }
  }

  private void judge() throws InterruptedException {
    stopped = true;
    for (Thread client : clients) {
      client.join();
    }
    sessions.stop();
    if (!converges()) {
      keys.violated("the nodes did not converge within " + CONVERGENCE);
    }
    keys.checkAll();
    keys.violations().forEach(System.out::println);
    Report.say(
        "verdict",
        keys.violations().size(),
        keys.operations(),
        keys.keys(),
        keys.unknownOutcomes(),
        keys.unknownVerdicts(),
        keys.localReads(),
        highestTerm(),
        sessions.additions(),
        sessions.unanswered());
  }

  private long highestTerm() {
    return usedAddresses().stream()
        .map(address -> new NodeClient(address).status())
        .flatMap(Optional::stream)
        .mapToLong(NodeStatus::term)
        .max()
        .orElse(0);
  }

  /** Waits until all nodes have the same applied index and state. Returns false on timeout. */
  private boolean converges() {
    return Waiting.within(
        Waiting.await("all nodes agree").atMost(CONVERGENCE).pollInterval(Duration.ofMillis(200)),
        this::agree);
  }

  private boolean agree() throws InterruptedException {
    List<Map<String, String>> states = new ArrayList<>();
    List<Long> applied = new ArrayList<>();
    List<String> all = usedAddresses();
    for (String address : all) {
      new NodeClient(address).status().ifPresent(status -> applied.add(status.appliedIndex()));
      states.add(state(address));
    }
    return applied.size() == all.size()
        && applied.stream().distinct().count() == 1
        && states.stream().allMatch(state -> Objects.equals(state, states.get(0)))
        && !states.get(0).isEmpty();
  }

  private static Map<String, String> state(String address) {
    Map<String, String> state = new TreeMap<>();
    try {
      new NodeClient(address)
          .readLocal((key, value) -> state.put(key, Base64.getEncoder().encodeToString(value)));
    } catch (IOException notThere) {
      state.clear();
    }
    return state;
  }
}
