package io.pekkoraft.testkit.fullstack;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.Pictures;
import io.pekkoraft.testkit.fullstack.check.ClientHistory;
import io.pekkoraft.testkit.keyvalue.KeyValueClients;
import io.pekkoraft.testkit.keyvalue.KeyValueMachine;
import io.pekkoraft.testkit.linearizability.KeyValueSpecification;
import io.pekkoraft.testkit.linearizability.LinearizabilityChecker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One random full-stack run of a replicated key-value store. The plan's faults are injected for a
 * while, and then the group must recover. The clients' history must be linearizable.
 */
public final class FullStackSwarm {
  private static final Duration CALM = Duration.ofSeconds(20);
  private static final Duration STABLE = Duration.ofSeconds(5);
  private static final Duration LONGEST_REQUEST = Duration.ofSeconds(5);
  private static final long MOST_GAP_NANOS = 300_000_000;

  /** The number of terms that the group may need to elect a leader after the faults (L4). */
  private static final long MOST_TERMS = 3;

  /**
   * The statistics of a run that violated no invariant.
   *
   * @param steps the number of mailbox runs, tasks, timers and message arrivals
   * @param looks how often the checks inspected a disk
   * @param searched the number of operations that the linearizability search checked
   * @param withoutLoss how often damage to files was harmless
   * @param out the number of members that failed because of missing or damaged files
   * @param faults how often each planned fault occurred
   */
  public record Result(
      long seed,
      long steps,
      long looks,
      long statuses,
      int acknowledged,
      int indeterminate,
      int refused,
      long searched,
      int withoutLoss,
      int out,
      long traceHash,
      Map<FullStackFault, Long> faults) {}

  private final FullStackPlan plan;
  private final VirtualWorld world;
  private final FullStackCluster cluster;
  private final FullStackFaults faults;
  private final StatusChecks statuses;
  private final KeyValueClients<String> clients;
  private long searched;

  /** The members that still work after the faults. */
  private List<String> members = List.of();

  private FullStackSwarm(FullStackPlan plan, String replay) {
    SplittableRandom random = plan.random();
    this.plan = plan;
    this.world = VirtualWorld.of(random.nextLong(), replay);
    this.cluster =
        FullStackCluster.in(
            world, plan.members(), settings(random), configuration(random), () -> stateMachine(1));
    this.faults = new FullStackFaults(cluster, plan, random.split());
    this.statuses = new StatusChecks(cluster);
    this.clients =
        new KeyValueClients<>(
            new FullStackClients(
                cluster, random.split(), reads(plan.seed()), bySession(plan.seed())),
            random.split(),
            asker -> asker,
            plan.clients(),
            MOST_GAP_NANOS);
  }

  private NumberedCommands stateMachine(int version) {
    return new NumberedCommands(new KeyValueMachine(), isQuick(plan.seed()), version);
  }

  /** One run in nine includes a rolling upgrade of the state machine. */
  private static boolean upgrades(long seed) {
    return seed % 9 == 5;
  }

  /** In one run of six, the state machine declares that it applies commands quickly. */
  private static boolean isQuick(long seed) {
    return seed % 6 == 4;
  }

  /** In one run of four, reads bypass the log. */
  private static @Nullable SplittableRandom reads(long seed) {
    return seed % 4 == 0 ? new SplittableRandom(~seed) : null;
  }

  /** In one run of seven, the clients use sessions. */
  private static boolean bySession(long seed) {
    return seed % 7 == 0;
  }

  /** Returns settings under which logs are compacted often, and snapshots have several parts. */
  private static NodeSettings settings(SplittableRandom random) {
    return new NodeSettings(
        Duration.ofMillis(100),
        Duration.ofMillis(1000),
        0.1,
        random.nextInt(1, 32),
        random.nextInt(64, 4096),
        random.nextInt(1, 9),
        1024,
        random.nextLong(2_000, 30_000),
        random.nextLong(500, 10_000),
        random.nextInt(8, 120));
  }

  private static Config configuration(SplittableRandom random) {
    int[] throughputs = {1, 5, 64};
    return ConfigFactory.parseMap(
        Map.of(
            "pekko-raft.dispatcher.throughput", throughputs[random.nextInt(3)],
            "pekko-raft.state-machine-dispatcher.throughput", throughputs[random.nextInt(3)],
            "pekko-raft.persistence.journal-dispatcher.throughput",
                throughputs[random.nextInt(3)]));
  }

  /**
   * Runs a plan, and writes a picture of the run if it fails.
   *
   * @param replay the command that repeats the run, shown in a failure report
   * @throws AssertionError if a safety or liveness check fails
   */
  static Result drawn(FullStackPlan plan, String replay) {
    String kind = plan.equals(FullStackPlan.of(plan.seed())) ? "" : "-smaller";
    return Pictures.of("fullstack-" + plan.seed() + kind, () -> run(plan, replay));
  }

  static Result run(FullStackPlan plan, String replay) {
    FullStackSwarm swarm = new FullStackSwarm(plan, replay);
    swarm.run();
    ClientHistory history = swarm.cluster.history();
    return new Result(
        plan.seed(),
        swarm.world.steps(),
        swarm.cluster.disks().looks(),
        swarm.statuses.count(),
        history.acknowledged(),
        history.indeterminate(),
        history.refused(),
        swarm.searched,
        swarm.faults.files().withoutLoss(),
        plan.members() - swarm.members.size(),
        swarm.world.traceHash(),
        swarm.faults.counts());
  }

  private void run() {
    faults.prepare();
    cluster.names().forEach(cluster::start);
    clients.start();
    statuses.begin();
    faults.begin();
    if (upgrades(plan.seed())) {
      upgradeOneByOne();
    }
    world.elapse(Duration.ofMillis(plan.faultMillis()));
    faults.end();
    if (upgrades(plan.seed())) {
      cluster.names().forEach(this::finishUpgrade);
    }
    recover();
    if (upgrades(plan.seed()) && members.size() == plan.members()) {
      must("L14 a version that all members support takes effect", CALM, this::isUpgraded);
    }
    checkStableLeader();
    requireSameMembers();
    searched =
        new LinearizabilityChecker<>(new KeyValueSpecification())
            .check(clients.history())
            .orFail()
            .operations();
    if (plan.equals(FullStackPlan.of(plan.seed()))) {
      requireFaults();
    }
  }

  private void upgradeOneByOne() {
    List<String> names = cluster.names();
    long gapMillis = plan.faultMillis() / (names.size() + 1);
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      world.schedule((i + 1) * gapMillis * 1_000_000, () -> upgrade(name));
    }
  }

  /**
   * Restarts a member with version 2. A member that is down or stopping gets the new version at its
   * next start.
   */
  private void upgrade(String name) {
    cluster.upgrade(name, () -> stateMachine(2));
    if (cluster.isRunning(name)
        && !cluster.machine(name).isPaused()
        && !faults.isEnding(name)
        && !faults.hasOccurred(FullStackFault.DAMAGE)) {
      cluster.machine(name).kill();
      cluster.start(name);
    }
  }

  private void finishUpgrade(String name) {
    if (cluster.stateMachine(name).newestVersion() == 1) {
      cluster.machine(name).kill();
      cluster.start(name);
    }
  }

  private boolean isUpgraded() {
    return members.stream()
        .map(statuses::last)
        .allMatch(status -> status != null && status.version() == 2);
  }

  private void requireSameMembers() {
    List<String> now = faults.files().takingPart(statuses);
    if (!now.equals(members)) {
      throw world.failure("the working members changed from " + members + " to " + now);
    }
  }

  private void requireFaults() {
    List<FullStackFault> missing = faults.missing();
    if (!missing.isEmpty()) {
      throw world.failure("these planned faults never occurred: " + missing);
    }
  }

  private void must(String what, Duration within, BooleanSupplier condition) {
    if (!world.await(condition, within)) {
      throw world.violated(what, "not within " + within);
    }
  }

  /**
   * Checks the liveness properties L1 to L4 for the members with intact files. A leader must be
   * elected soon and within a few terms, a command sent to each member must commit, and all members
   * must converge.
   */
  private void recover() {
    long termBefore = cluster.checks().highestTerm();
    must("L1 a leader is elected", FullStackCluster.ELECTION_LIMIT, () -> cluster.leader() != null);
    clients.stop();
    world.elapse(LONGEST_REQUEST);
    members = faults.files().takingPart(statuses);
    List<CompletableFuture<Outcome>> answers = new ArrayList<>();
    for (String name : members) {
      byte[] nothing = NumberedCommands.command(-1 - answers.size(), 0, new byte[0]);
      answers.add(cluster.group(name).propose(nothing, LONGEST_REQUEST).toCompletableFuture());
    }
    must(
        "L5 no client waits beyond its deadline",
        CALM,
        () -> answers.stream().allMatch(CompletableFuture::isDone));
    for (CompletableFuture<Outcome> answer : answers) {
      if (!(answer.join() instanceof Outcome.Committed)) {
        throw world.violated("L2 a command is committed", answer.join().toString());
      }
    }
    must(
        "L3 all members converge",
        CALM,
        () ->
            members.stream()
                .allMatch(name -> cluster.appliedIndex(name) == cluster.history().lastApplied()));
    long terms = cluster.checks().highestTerm() - termBefore;
    if (terms > MOST_TERMS) {
      throw world.violated("L4 few terms are needed", terms + " after " + termBefore);
    }
  }

  /**
   * Checks the liveness property L7: the leader stays, even when the link between two followers is
   * cut.
   */
  private void checkStableLeader() {
    String leader = cluster.awaitLeader();
    long term = cluster.checks().highestTerm();
    List<String> others = members.stream().filter(name -> !name.equals(leader)).toList();
    if (others.size() > 1) {
      cluster.cut(others.get(0), others.get(1));
    }
    world.elapse(STABLE);
    if (!leader.equals(cluster.leader()) || cluster.checks().highestTerm() != term) {
      throw world.violated("L7 a leader that reaches all stays", leader + " in term " + term);
    }
  }
}
