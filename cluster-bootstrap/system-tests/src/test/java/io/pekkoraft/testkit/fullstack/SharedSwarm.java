package io.pekkoraft.testkit.fullstack;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.client.KnownEpochs;
import io.pekkoraft.client.RemoteClient;
import io.pekkoraft.client.WeakReads;
import io.pekkoraft.host.RaftNode;
import io.pekkoraft.host.RaftNodeSettings;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.transport.AddressBook;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * One random run of five processes that share maps, locks and other structures. Three are members,
 * and two are remote clients. If the seed is even, one of those two is not a remote client: it
 * joins the group and replaces a member. All processes send requests continuously under faults.
 * After the faults, no lock or ephemeral key may remain without an owner.
 */
final class SharedSwarm {
  static final Duration TIME_TO_LIVE = Duration.ofMillis(1_500);

  private static final GroupIdentity GROUP = new GroupIdentity("simulated", "group", 1);
  private static final Duration FAULTS = Duration.ofSeconds(6);
  private static final Duration SOON = Duration.ofSeconds(15);
  private static final Duration ALL_IS_OVER = TIME_TO_LIVE.multipliedBy(5);
  private static final long OPERATOR_NANOS = 900_000_000;
  private static final String JOINING = "d";

  /** Settings under which logs are compacted often. */
  private static final NodeSettings SETTINGS =
      new NodeSettings(
          Duration.ofMillis(50),
          Duration.ofMillis(500),
          0.1,
          64,
          4096,
          4,
          1024,
          30_000,
          20_000,
          2_000);

  private static final String CONFIG =
      """
      pekko.loglevel = OFF
      pekko-raft.election-timeout = 500 ms
      pekko-raft.persistence.journal.directory = /data/journal
      pekko-raft.persistence.snapshot-store.directory = /data/snapshot-descriptors
      """;

  /**
   * The statistics of a run that violated no invariant.
   *
   * @param counts the number of answered and unanswered requests of each kind
   */
  record Result(
      long steps, long traceHash, Map<String, Long> counts, Map<String, Integer> faults) {}

  private final long seed;
  private final SplittableRandom random;
  private final ApplicationCluster cluster;
  private final SharedFacts facts;
  private final Map<String, RaftGroup> groups = new HashMap<>();
  private final Map<String, SharedClient> clients = new HashMap<>();
  private final Map<String, Long> told = new HashMap<>();
  private final Map<String, Long> counts = new TreeMap<>();
  private final Set<String> seen = new HashSet<>();
  private final Set<String> removed = new HashSet<>();
  private boolean isBusy = true;
  private boolean hasOperator = true;
  private long lastId;

  private SharedSwarm(long seed, String replay) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    VirtualWorld world = VirtualWorld.of(seed, replay);
    this.facts = new SharedFacts(world);
    this.cluster =
        new ApplicationCluster(
            world,
            5,
            0.04,
            ConfigFactory.parseString(CONFIG),
            ActorSystemSetup.empty(),
            name -> Behaviors.empty(),
            this::main);
  }

  static Result run(long seed, String replay) {
    return new SharedSwarm(seed, replay).run();
  }

  private Result run() {
    cluster.names().forEach(cluster::start);
    cluster.world().schedule(OPERATOR_NANOS, this::operate);
    Map<String, Integer> faults = cluster.faults(FAULTS);
    if (isMember(JOINING)) { // there may have been no leader to accept the change yet
      cluster.await(JOINING + " is a member", SOON, () -> counts.getOrDefault("Changed", 0L) > 0);
    }
    hasOperator = false;
    for (String name : users()) {
      String answered = "count at " + name;
      long before = counts.getOrDefault(answered, 0L);
      cluster.await(
          "L2 " + name + " adds to a counter",
          SOON,
          () -> counts.getOrDefault(answered, 0L) > before);
    }
    isBusy = false;
    cluster.elapse(ALL_IS_OVER);
    checkCalm();
    cluster.close();
    return new Result(cluster.world().steps(), cluster.world().traceHash(), counts, faults);
  }

  /** Returns all processes except those whose member was removed. */
  private List<String> users() {
    return cluster.names().stream().filter(name -> !removed.contains(name)).toList();
  }

  private void checkCalm() {
    List<String> forgotten = facts.forgotten(SharedClient.SERVICES);
    if (!forgotten.isEmpty()) {
      throw cluster.world().violated("abandoned locks and keys are released", forgotten.toString());
    }
    for (String name : users()) {
      if (told(name) < facts.lastChange(SharedClient.WATCHED)) {
        throw cluster
            .world()
            .violated("a watch reports each change once", name + " missed the last change");
      }
    }
    if (clients.values().stream().filter(SharedClient::leads).count() != 1) {
      throw cluster.world().violated("a latch has exactly one leader", "after the faults");
    }
  }

  // --- starting processes

  private static String address(String name) {
    return "pekko://application@" + name + ":2551";
  }

  private static Member member(String name) {
    return new Member(NodeId.of(name), name.charAt(0), address(name));
  }

  private boolean isMember(String name) {
    return name.compareTo(JOINING) < (seed % 2 == 0 ? 1 : 0);
  }

  private void main(ActorSystem<?> system) {
    String name =
        ((ExtendedActorSystem) Adapter.toClassic(system))
            .provider()
            .getDefaultAddress()
            .host()
            .get();
    RaftClient client;
    RaftStructures structures;
    if (isMember(name)) {
      SharedMachine machine = new SharedMachine(facts);
      RaftGroup group = start(system, name, machine);
      groups.put(name, group);
      client = group;
      structures = RaftStructures.of(system, group, machine.structures(), TIME_TO_LIVE);
    } else {
      Set<String> known = Set.of(address("a"), address("b"), address("c"));
      client =
          new RemoteClient(
              system,
              GROUP.group(),
              () -> CompletableFuture.completedFuture(known),
              Duration.ofMinutes(1),
              WeakReads.IN_TURN,
              KnownEpochs.ofAnyFormation());
      structures = RaftStructures.of(system, client, TIME_TO_LIVE);
    }
    clients.put(
        name,
        new SharedClient(this, cluster.machine(name), system, random.split(), client, structures));
  }

  private static RaftGroup start(ActorSystem<?> system, String name, SharedMachine machine) {
    Config raft = system.settings().config().getConfig("pekko-raft");
    Map<NodeId, String> addresses =
        Stream.of("a", "b", "c", JOINING)
            .collect(Collectors.toMap(NodeId::of, SharedSwarm::address));
    return RaftNode.start(
        system,
        new RaftNodeSettings(
            GROUP,
            NodeId.of(name),
            member(name).incarnation(),
            new Configuration(List.of(member("a"), member("b"), member("c"))),
            true, // no disk loses what was flushed
            machine,
            Path.of("/data/snapshots"),
            SETTINGS,
            raft.getString("journal-plugin"),
            raft.getString("snapshot-plugin"),
            raft.getInt("max-requests")),
        new AddressBook(addresses));
  }

  // --- leadership transfers and membership changes

  private void operate() {
    if (!hasOperator) {
      return;
    }
    for (String name : cluster.names()) {
      RaftGroup group = groups.get(name);
      Machine machine = cluster.machine(name);
      if (group != null
          && machine.isRunning()
          && !machine.isPaused()
          && group.leadership() != null) {
        machine.run(() -> {
          if (random.nextInt(3) == 0) {
            var unused = group.transferLeadership(null, Duration.ofSeconds(1));
            count("transfer");
          } else if (seed % 2 == 0) {
            var unused = group.status().thenAccept(status -> change(group, status));
          }
        });
        break;
      }
    }
    cluster.world().schedule(OPERATOR_NANOS, this::operate);
  }

  /** Takes the next step of the replacement: adds the new voter, or removes an old one. */
  private void change(RaftGroup group, RaftStatus status) {
    Configuration now = status.configuration();
    NodeId joining = NodeId.of(JOINING);
    if (now.isJoint() || (now.voters().size() == 3 && now.isVoter(joining))) {
      return;
    }
    Configuration wanted = now.withVoter(member(JOINING));
    if (now.isVoter(joining)) {
      String leaving =
          removed.isEmpty() ? "abc".charAt(random.nextInt(3)) + "" : removed.iterator().next();
      removed.add(leaving);
      wanted = now.without(NodeId.of(leaving));
    }
    var unused =
        group
            .changeMembers(now, wanted, Duration.ofSeconds(5))
            .thenAccept(outcome -> count(outcome.getClass().getSimpleName()));
  }

  // --- state shared by the clients

  SharedFacts facts() {
    return facts;
  }

  /** Returns whether the clients should keep sending requests. */
  boolean isBusy() {
    return isBusy;
  }

  long newId() {
    return ++lastId;
  }

  /** Returns an id that changes slowly, so that several clients use the same one. */
  long sharedId() {
    return 1_000_000 + lastId / 50;
  }

  void count(String what) {
    counts.merge(what, 1L, Long::sum);
  }

  void isNew(String invariant, String what) {
    if (!seen.add(what)) {
      cluster.world().violation(invariant, what + " twice");
    }
  }

  /** Returns the last revision that a watch on this machine has received. */
  long told(String machine) {
    return told.getOrDefault(machine, 0L);
  }

  void tells(String machine, long revision) {
    told.put(machine, revision);
  }
}
