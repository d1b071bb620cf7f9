import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.compatibility.Shop;
import io.pekkoraft.journal.JournalPlacement;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.replicated.ReplicatedRef;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.ProjectionBehavior;

/**
 * Makes data directories and backups of the replicated journal, by running a release. They hold
 * events, snapshots, durable states, the offsets of a running and of a paused projection, and a
 * replicated state. Half of that is in the snapshots of node a, and all of it in the log of b. Node
 * c gives the single backups and the set of backups, or else d or b. In the end all nodes crash.
 *
 * <ul>
 *   <li>{@code partitioned}: a, b and c store both partitions, and form a Pekko Cluster with node
 *       leases. The node d has no member; it joins the Cluster and leaves it again.
 *   <li>{@code placed}: each partition has three replicas on a, b, c, d and e, and e is retired.
 * </ul>
 *
 * <p>{@code StoredJournalsTest} opens the result. {@code bin/record-release} runs this program in
 * an empty directory, with one of these two names as its argument.
 */
final class StoredJournals {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<String> CARTS = List.of("ann", "bob", "Jürgen", "dora");
  private static final List<String> GROUPS =
      List.of("journal-0-of-2", "journal-1-of-2", "journal-placement", "coordination", "stock");

  private final boolean isPlaced;
  private final List<String> members;
  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, ActorSystem<Void>> systems = new TreeMap<>();
  private final Map<String, ReplicatedRef<Shop.Amounts>> stock = new TreeMap<>();

  private StoredJournals(boolean isPlaced) throws IOException {
    this.isPlaced = isPlaced;
    members = isPlaced ? List.of("a", "b", "c", "d", "e") : List.of("a", "b", "c");
    for (String id : List.of("a", "b", "c", "d", "e")) {
      try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        ports.put(id, free.getLocalPort());
      }
    }
  }

  public static void main(String[] arguments) {
    int code = 1;
    try {
      new StoredJournals(arguments[0].equals("placed")).run();
      code = 0;
    } catch (Exception failure) {
      failure.printStackTrace();
    } finally {
      // The actor systems do not get to their last writes.
      Runtime.getRuntime().halt(code);
    }
  }

  private void run() throws Exception {
    for (String id : members) {
      stock.put(id, PekkoRaft.get(start(id)).start(new Shop.Stock()));
    }
    systems.values().forEach(system -> get(RaftJournal.get(system).whenReady(TIMEOUT)));
    if (isPlaced) {
      place();
    } else {
      joinAndLeave();
    }
    awaitVersion2();
    write("early");
    project();
    groups("a").values().forEach(group -> get(group.snapshot(TIMEOUT)));
    write("late");
    Files.write(Path.of("events"), get(Shop.events(systems.get("a"))));
    backUp();
  }

  private void awaitVersion2() throws InterruptedException {
    for (String id : members) {
      for (RaftGroup partition : RaftJournal.get(systems.get(id)).members()) {
        await(() -> get(partition.status()).version() >= 2);
      }
    }
  }

  private void place() throws Exception {
    RaftJournal journal = RaftJournal.get(systems.get("a"));
    await(() -> get(journal.placement(TIMEOUT)).nodes().size() == members.size());
    get(journal.retire("e", TIMEOUT));
    await(() -> get(journal.placement(TIMEOUT)).isSettled());
    await(() -> copies() == 6);
    JournalPlacement placement = get(journal.placement(TIMEOUT));
    Files.write(Path.of("placement"), placement.nodes().stream().map(Object::toString).toList());
  }

  private long copies() {
    return systems.values().stream().mapToInt(one -> RaftJournal.get(one).members().size()).sum();
  }

  private void joinAndLeave() throws Exception {
    ActorSystem<Void> d = start("d");
    List<String> nodes = new ArrayList<>();
    for (ActorSystem<Void> system : systems.values()) {
      await(() -> get(PekkoRaft.get(system).health()).ready());
      UniqueAddress node = Cluster.get(system).selfUniqueAddress();
      nodes.add(node.address() + " " + node.longUid() + (system == d ? " LEFT" : " admitted"));
    }
    get(CoordinatedShutdown.get(d).runAll(CoordinatedShutdown.unknownReason()));
    Files.write(Path.of("cluster-nodes"), nodes);
  }

  /** One of everything, under the given name. */
  private void write(String name) throws InterruptedException {
    ActorSystem<Void> a = systems.get("a");
    for (String id : CARTS) {
      ActorRef<Shop.Add> cart =
          a.systemActorOf(new Shop.Cart(id + "-" + name), name + CARTS.indexOf(id), Props.empty());
      for (int i = 1; i <= 12; i++) {
        String item = "item " + i;
        get(
            AskPattern.<Shop.Add, Shop.Items>ask(
                cart, replyTo -> new Shop.Add(item, replyTo), TIMEOUT, a.scheduler()));
      }
      String price = "Price|" + id + "-" + name;
      get(Shop.prices(a).upsertObject(price, 1, "2.50", "prices"));
      get(Shop.prices(a).upsertObject(price, 2, "2.60 for " + id, "prices"));
    }
    get(Shop.prices(a).deleteObject("Price|bob-" + name, 3));
    await(() -> get(Shop.events(a)).stream().noneMatch(line -> line.endsWith(" item 5")));

    get(stock.get("a").ask(new Shop.Deliver(name, 40)));
    get(stock.get("a").askOnce(name, Duration.ofDays(1), new Shop.Deliver(name, 2)));
  }

  /** Lets two projections handle all events so far. Then it stops one, and pauses the other. */
  private void project() throws InterruptedException {
    ActorSystem<Void> a = systems.get("a");
    List<String> events = get(Shop.events(a));
    Offset last = Offset.sequence(Long.parseLong(events.get(events.size() - 1).split(" ")[0]));
    var projection = Shop.projection("shipping", a, line -> {});
    var running = a.systemActorOf(projection.behavior(), "shipping", Props.empty());
    await(() -> get(projection.storedOffset(a)).equals(Optional.of(last)));
    running.tell(ProjectionBehavior.stopMessage());

    var billing = Shop.projection("billing", a, line -> {});
    a.systemActorOf(billing.behavior(), "billing", Props.empty());
    await(() -> get(billing.storedOffset(a)).equals(Optional.of(last)));
    get(JournalAdmin.get(a).pause("billing", Shop.ALL_SLICES));
  }

  /** One partition gets an incremental backup, and every other group a single file. */
  private void backUp() throws IOException, InterruptedException {
    Path backups = Files.createDirectory(Path.of("backups"));
    Map<String, RaftGroup> groups = groups("c");
    groups("d").forEach(groups::putIfAbsent);
    groups("b").forEach(groups::putIfAbsent);
    groups.forEach(
        (name, group) -> {
          Path file = backups.resolve(name + ".backup");
          get(
              name.equals("journal-0-of-2")
                  ? group.incrementalBackup(file, TIMEOUT)
                  : group.backup(file, TIMEOUT));
        });
    fetchSet(groups);
  }

  /**
   * Leaders give the backups of a set, and take snapshots for that. So the sources have to lead.
   */
  private void fetchSet(Map<String, RaftGroup> sources) throws IOException, InterruptedException {
    for (String name : sources.keySet()) {
      RaftGroup source = sources.get(name);
      NodeId id = get(source.status()).node();
      await(
          () -> {
            NodeId leader = get(source.status()).leader();
            if (leader != null && !leader.equals(id)) {
              get(groups(leader.value()).get(name).transferLeadership(id, TIMEOUT));
            }
            return id.equals(leader);
          });
    }
    String sets = Files.createDirectory(Path.of("sets")).toString();
    Console console = new Console(System.getenv(), System.in, System.out, System.out);
    if (RaftCommand.run(console, "backup", sets, "--member", "shop@127.0.0.1:" + ports.get("a"))
        != 0) {
      throw new IllegalStateException("raft backup has failed");
    }
  }

  private Map<String, RaftGroup> groups(String id) {
    Map<String, RaftGroup> groups = new TreeMap<>();
    if (members.contains(id)) {
      PekkoRaft raft = PekkoRaft.get(systems.get(id));
      for (String name : GROUPS) {
        raft.group(name).ifPresent(group -> groups.put(name, group));
      }
    }
    return groups;
  }

  private ActorSystem<Void> start(String id) {
    String listed =
        members.stream()
            .map(
                one ->
                    "{ id = %s, host = \"127.0.0.1\", port = %d }".formatted(one, ports.get(one)))
            .collect(Collectors.joining(", "));
    String kind =
        isPlaced
            ? """
            pekko.actor.provider = remote
            pekko-raft.journal { replicas = 3, zone = zone-%s }
            """
                .formatted(id)
            : """
            include classpath("pekko-raft-cluster.conf")
            pekko.actor.provider = cluster
            pekko.cluster.seed-nodes = [ "pekko://shop@127.0.0.1:%d" ]
            pekko.cluster.jmx.enabled = off
            pekko-raft.downing.stop-after = 20 s
            """
                .formatted(ports.get("a"));
    String member = members.contains(id) ? id : "";
    String settings =
        """
        pekko.loglevel = ERROR
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        pekko-raft.node { cluster = stored, id = "%s", data-dir = "%s", members = [ %s ] }
        pekko-raft.persistence.journal.segment-size = 1 MiB
        """
            .formatted(ports.get(id), member, member, listed);
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            ConfigFactory.load(ConfigFactory.parseString(Shop.SETTINGS + kind + settings)));
    systems.put(id, system);
    return system;
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    for (int attempt = 0; !condition.getAsBoolean(); attempt++) {
      if (attempt > 6000) {
        throw new IllegalStateException("a condition did not come true within two minutes");
      }
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }
}
