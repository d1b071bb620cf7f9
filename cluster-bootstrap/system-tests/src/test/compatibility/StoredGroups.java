import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.compatibility.Orders;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Makes data directories and backups with sessions, timers, effects, structures and a changed
 * membership, by running a release. Nodes a, b and c form two groups; then d joins and c is
 * removed. In the end a has everything in a snapshot, b in its log, and d half in each. All of them
 * crash. {@code StoredGroupsTest} opens the result. {@code bin/record-release} runs this program in
 * an empty directory.
 */
final class StoredGroups {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration DAY = Duration.ofDays(1);

  /** Sessions and timers of this length end soon after the data is opened again. */
  private static final Duration SHORT = Duration.ofSeconds(3);

  private static final Map<String, Integer> PORTS = new TreeMap<>();

  private record Node(ActorSystem<Void> system, RaftGroup shared, RaftGroup orders, Orders state) {
    List<RaftGroup> groups() {
      return List.of(shared, orders);
    }
  }

  public static void main(String[] arguments) {
    int code = 1;
    try {
      run();
      code = 0;
    } catch (Exception failure) {
      failure.printStackTrace();
    } finally {
      // The actor systems do not get to their last writes.
      Runtime.getRuntime().halt(code);
    }
  }

  private static void run() throws Exception {
    for (String id : List.of("a", "b", "c", "d")) {
      try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        PORTS.put(id, free.getLocalPort());
      }
    }
    Node a = start("a");
    Node b = start("b");
    start("c");
    await(() -> status(a.orders).version() == 2 && status(a.shared).leader() != null);
    RaftStructures lasting = RaftStructures.of(a.system, a.shared, DAY);
    write("early", lasting, a.orders);

    Node d = start("d");
    for (RaftGroup group : d.groups()) {
      await(() -> status(group).configuration().isVoter(NodeId.of("d")));
    }
    await(() -> d.state.lines().equals(a.state.lines()));
    d.groups().forEach(group -> get(group.snapshot(TIMEOUT)));
    for (RaftGroup group : a.groups()) {
      await(() -> remove(group, "c"));
    }
    fillKeys(a.orders);
    write("late", lasting, a.orders);

    RaftStructures brief = RaftStructures.of(a.system, a.shared, SHORT);
    long token = get(brief.lock("brief").acquire(TIMEOUT)).answer().token();
    get(brief.map("services", Codec.text()).register("brief", "gone soon", TIMEOUT)).answer();
    RaftSession session = a.orders.session(SHORT);
    committed(session.propose("in a brief session".getBytes(UTF_8), TIMEOUT));
    committed(a.orders.propose(("timer brief " + SHORT.toSeconds()).getBytes(UTF_8), TIMEOUT));

    Path backups = Files.createDirectory(Path.of("backups"));
    get(a.shared.backup(backups.resolve("shared.backup"), TIMEOUT));
    get(a.orders.backup(backups.resolve("orders.backup"), TIMEOUT));
    await(() -> b.state.lines().equals(a.state.lines()) && d.state.lines().equals(a.state.lines()));
    if (a.state.lines().contains("fired brief")) {
      throw new IllegalStateException("this run was too slow: try again");
    }
    Files.write(Path.of("orders"), a.state.lines());
    Files.writeString(Path.of("token"), Long.toString(token));
  }

  /** One of everything, under the given name. */
  private static void write(String name, RaftStructures shared, RaftGroup orders) {
    RaftMap<String> map = shared.map(name, Codec.text());
    for (int i = 0; i < 10; i++) {
      get(map.withTimeout(TIMEOUT).put("key " + i, "value " + i)).answer();
    }
    get(map.step().remove("key 7").put("Größe", "for a day", DAY).commit(TIMEOUT)).answer();
    get(shared.counter(name).add(42, TIMEOUT)).answer();
    get(shared.map("services", Codec.text()).register(name, "registered", TIMEOUT)).answer();
    get(shared.lock(name).acquire(TIMEOUT)).answer();
    get(shared.semaphore(name + " permits", 3).acquire(TIMEOUT)).answer();
    get(shared.semaphore(name + " permits", 3).acquire(TIMEOUT)).answer();

    committed(orders.proposeOnce(name, DAY, ("once " + name).getBytes(UTF_8), TIMEOUT));
    RaftSession session = orders.session(DAY);
    committed(session.propose(("timer " + name + " 86400").getBytes(UTF_8), TIMEOUT));
    committed(session.propose(("effect " + name).getBytes(UTF_8), TIMEOUT));
  }

  /** Uses over a quarter of the table of idempotency keys, so that the log names its limit. */
  private static void fillKeys(RaftGroup orders) throws InterruptedException {
    for (int i = 0; i < 700; i++) {
      committed(orders.proposeOnce("key-" + i, DAY, ("once key-" + i).getBytes(UTF_8), TIMEOUT));
    }
    await(
        () ->
            get(orders.why()).queues().stream()
                .anyMatch(
                    queue -> queue.name().equals("idempotency_keys") && queue.limit() == 1 << 20));
  }

  private static boolean remove(RaftGroup group, String id) {
    Configuration present = status(group).configuration();
    return get(group.changeMembers(present, present.without(NodeId.of(id)), TIMEOUT))
        instanceof MembershipOutcome.Changed;
  }

  private static Node start(String id) {
    boolean joins = id.equals("d");
    String members =
        PORTS.keySet().stream()
            .filter(one -> joins || !one.equals("d"))
            .map(
                one ->
                    "{ id = %s, host = \"127.0.0.1\", port = %d }".formatted(one, PORTS.get(one)))
            .collect(Collectors.joining(", "));
    String settings =
        """
        include classpath("pekko-raft-application.conf")
        pekko.loglevel = ERROR
        pekko.actor.provider = remote
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko-raft.node { cluster = stored, id = %s, data-dir = %s, join = %s, members = [ %s ] }
        pekko-raft.persistence.journal.segment-size = 1 MiB
        pekko-raft.idempotency-table-bytes = 1 MiB
        """
            .formatted(PORTS.get(id), id, id, joins, members);
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()));
    Orders orders = new Orders(effect -> new CompletableFuture<>()); // effects stay pending
    PekkoRaft raft = PekkoRaft.get(system);
    return new Node(
        system, raft.start("shared", new Structures()), raft.start("orders", orders), orders);
  }

  private static RaftStatus status(RaftGroup group) {
    return get(group.status());
  }

  private static void committed(CompletionStage<Outcome> stage) {
    if (!(get(stage) instanceof Outcome.Committed)) {
      throw new IllegalStateException(get(stage).toString());
    }
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    for (int attempt = 0; !condition.getAsBoolean(); attempt++) {
      if (attempt > 3000) {
        throw new IllegalStateException("a condition did not come true within a minute");
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }
}
