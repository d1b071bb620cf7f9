package io.pekkoraft.testkit;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.coordination.TableCommand;
import io.pekkoraft.coordination.TableEntry;
import io.pekkoraft.coordination.TableView;
import io.pekkoraft.downing.Arbiter;
import io.pekkoraft.downing.ArbiterPort;
import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.DowningTimes;
import io.pekkoraft.downing.Expulsion;
import io.pekkoraft.downing.Majorities;
import io.pekkoraft.downing.NodeAgent;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedClock;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.RandomFaults;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.workload.HashedState;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One random run of the production downing logic, {@link Arbiter} and {@link NodeAgent}, on a
 * simulated coordination group. In addition to the group's usual faults, nodes are frozen, cut off,
 * restarted, misconfigured or manually downed, and some form a second Cluster. The run also
 * imitates restores of the group while nodes keep running. Each restore begins a new epoch.
 */
final class DowningSwarm {
  static final Duration INTERVAL = Duration.ofMillis(100);
  private static final long SECOND = 1_000_000_000;
  static final DowningTimes TIMES = new DowningTimes(SECOND, SECOND / 5, SECOND, 2 * SECOND, 0.1);

  private static final String EXPELLED_EARLY = "no node is expelled while it may run";
  private static final NodeSettings SETTINGS =
      new NodeSettings(INTERVAL, Duration.ofSeconds(1), 0.1, 16, 4096, 4, 1024, 30_000, 2_000, 400);

  /**
   * From this seed on, the voters of the coordination group do not belong to the Cluster. They only
   * grant leases to its nodes.
   */
  static final long FIRST_SEED_WITH_OUTSIDE_VOTERS = 1_000_000;

  private final boolean hasOutsideVoters;
  private final SplittableRandom random;
  private final Simulator simulation;
  private final Map<SimulatedMember, Arbiter> arbiters = new HashMap<>();

  /** The most recently started node on each machine, by machine index. */
  private final Map<Integer, SimulatedClusterNode> nodes = new TreeMap<>();

  private final Map<String, SimulatedClusterNode> byAddress = new HashMap<>();
  private final Map<ClusterNode, Expulsion> expelled = new LinkedHashMap<>();

  /** The latest epoch in which each node was expelled. */
  private final Map<ClusterNode, Long> expelledIn = new HashMap<>();

  private long epoch = 1;

  /** True between the end of one epoch and the beginning of the next. */
  private boolean isRestoring;

  /**
   * The node to freeze after it sends its next {@link Report} to the arbiter, so that it handles
   * the arbiter's reply late.
   */
  private @Nullable SimulatedClusterNode freezing;

  private boolean calm;

  /** While this is true, a node that starts uses only the voters as its seed nodes. */
  private boolean joinsOnlyVoters;

  private DowningSwarm(long seed, boolean isLarge) {
    hasOutsideVoters = seed >= FIRST_SEED_WITH_OUTSIDE_VOTERS;
    random = new SplittableRandom(seed);
    int voters = !isLarge && random.nextInt(4) == 0 ? 5 : 3;
    int clients = isLarge ? 47 : random.nextInt(1, 4);
    String replay = "DowningSwarm." + (isLarge ? "runLarge(" : "run(") + seed + ")";
    simulation = CheckedSimulator.of(voters, clients, SETTINGS, TIMES.driftBound(), seed, replay);
    simulation.workload().useTables();
    simulation.whenProcessStarts(this::startArbiter);
    simulation.nodes().forEach(SimulatedMember::start);
    for (int i = voters; i < voters + clients; i++) {
      ClientMachine client =
          new ClientMachine(
              simulation,
              "client" + i,
              i,
              SimulatedClock.drawn(simulation.random(), TIMES.driftBound()));
      client.start();
      startNode(client);
    }
  }

  /**
   * @return the expulsions of the run
   * @throws InvariantViolation if an invariant was violated
   */
  static List<Expulsion> run(long seed) {
    return new DowningSwarm(seed, false).run();
  }

  /** As {@link #run(long)}, with three voters in a Cluster of 50. */
  static List<Expulsion> runLarge(long seed) {
    return new DowningSwarm(seed, true).run();
  }

  private List<Expulsion> run() {
    RandomFaults faults = new RandomFaults(simulation, random.split());
    if (random.nextBoolean()) {
      faults.begin();
    } else {
      simulation.network().calm();
    }
    for (int i = 0; i < 30; i++) {
      simulation.elapse(Duration.ofNanos(random.nextLong(2 * SECOND)));
      if (random.nextInt(20) == 0) {
        beginEpoch();
      } else {
        injectFault(anyNode());
      }
    }
    calm = true;
    faults.end();
    simulation.network().calm();
    for (int round = 0; !nodes.values().stream().allMatch(this::mayStart); round++) {
      require(round < 6, "all nodes run again after the faults", nodes.keySet());
      // A supervisor restarts the nodes that have ended, or that belong to another Cluster.
      List.copyOf(nodes.values()).stream().filter(this::needsRestart).forEach(this::restart);
      simulation.elapse(Duration.ofSeconds(8));
    }
    if (hasOutsideVoters) {
      isolateVoters();
    } else {
      checkThatSlipsHeal();
    }
    return List.copyOf(expelled.values());
  }

  private boolean needsRestart(SimulatedClusterNode node) {
    NodeAgent.State state = node.agent.state();
    return !node.isAlive() || state == NodeAgent.State.ENDED || state == NodeAgent.State.WAITING;
  }

  // --- faults

  private void injectFault(SimulatedClusterNode node) {
    if (node.isAlive() && needsRestart(node)) {
      restart(node);
      return;
    }
    switch (random.nextInt(11)) {
      case 0 -> restart(node);
      case 1, 2 -> node.down(anyNode().id);
      case 3 -> node.machine.later(0, () -> node.agent.resign(Expulsion.Cause.LEFT));
      case 4 -> cut(node, List.of(anyNode(), anyNode()));
      case 5 -> cut(node, List.copyOf(nodes.values()));
      case 6 -> freezing = node;
      case 7 -> misconfigureLastClient();
      case 8 -> restartVotersIntoSecondCluster();
      default ->
          simulation.nodes().stream()
              .filter(SimulatedMember::isLeader)
              .forEach(
                  leader -> simulation.operations().transfer(leader, null, Duration.ofSeconds(1)));
    }
  }

  private void cut(SimulatedClusterNode node, List<SimulatedClusterNode> others) {
    int directions = random.nextInt(3);
    for (SimulatedClusterNode other : others) {
      if (other != node) {
        simulation.network().link(node.machine.index(), other.machine.index()).cut |=
            directions != 0;
        simulation.network().link(other.machine.index(), node.machine.index()).cut |=
            directions != 1;
      }
    }
    simulation.schedule(random.nextLong(8 * SECOND), () -> simulation.network().healAll());
  }

  /** Cuts all nodes off from the voters at once, and then reconnects the nodes one by one. */
  private void isolateVoters() {
    simulation.elapse(Duration.ofSeconds(8)); // Earlier freezes and cuts end.
    List<SimulatedClusterNode> running = nodes.values().stream().filter(this::mayStart).toList();
    long outageNanos = random.nextLong(2 * SECOND, 8 * SECOND);
    for (SimulatedClusterNode node : nodes.values()) {
      long backNanos = outageNanos + random.nextLong(2 * SECOND);
      for (int voter = 0; voter < simulation.nodes().size(); voter++) {
        var link = simulation.network().link(node.machine.index(), voter);
        link.cut = true;
        simulation.schedule(backNanos, () -> link.cut = false);
      }
    }
    simulation.elapse(Duration.ofSeconds(12));
    running.forEach(node -> require(node.mayRun(), "an outage ends no node", node.id));
  }

  private SimulatedClusterNode lastClient() {
    return List.copyOf(nodes.values()).get(nodes.size() - 1);
  }

  private void misconfigureLastClient() {
    restart(lastClient());
    lastClient().isMisconfigured = true;
  }

  private void restartVotersIntoSecondCluster() {
    simulation.nodes().forEach(SimulatedMember::crash);
    joinsOnlyVoters = true;
    simulation.nodes().forEach(SimulatedMember::start);
    joinsOnlyVoters = false;
  }

  /**
   * Makes one more mistake: the voters form a second Cluster, or a client is misconfigured. Downing
   * must resolve it without an operator or a supervisor.
   */
  private void checkThatSlipsHeal() {
    int voters = simulation.nodes().size();
    if (nodes.size() < 2 * voters && random.nextBoolean()) {
      restartVotersIntoSecondCluster();
      await(
          "a smaller Cluster without voters yields",
          () -> nodes.values().stream().limit(voters).allMatch(this::mayStart));
    } else {
      misconfigureLastClient();
      await("a node that never reports is expelled", () -> expelled.containsKey(lastClient().id));
    }
  }

  private void await(String invariant, BooleanSupplier holds) {
    for (int seconds = 0; !holds.getAsBoolean(); seconds++) {
      require(seconds < 30, invariant, nodes.keySet());
      simulation.elapse(Duration.ofSeconds(1));
    }
  }

  private void freeze(SimulatedClusterNode node) {
    if (node.machine instanceof ClientMachine client) {
      client.pause();
      simulation.schedule(random.nextLong(4 * SECOND), client::resume);
    }
  }

  private void restart(SimulatedClusterNode node) {
    if (node.machine instanceof ClientMachine client) {
      client.crash();
      client.start();
      startNode(client);
    } else if (node.machine instanceof MemberMachine member) {
      member.node().crash();
      member.node().start();
    }
  }

  /**
   * Imitates a restore from a backup, which the simulator does not support. While the arbiters are
   * inactive, this method proposes commands that undo some or all changes to the {@link
   * CoordinationTable}. The members then restart in a new epoch.
   */
  private void beginEpoch() {
    isRestoring = true;
    double lost = random.nextBoolean() ? 1 : random.nextDouble();
    for (SimulatedMember leader : simulation.nodes()) {
      if (leader.isLeader()) {
        List<TableEntry> entries = List.copyOf(tableOf(leader).view().entries());
        entries.stream()
            .filter(one -> random.nextDouble() < lost)
            .forEach(one -> undo(leader, one, lost));
      }
    }
    simulation.elapse(INTERVAL);
    simulation.nodes().forEach(SimulatedMember::crash);
    epoch++;
    isRestoring = false;
    simulation.nodes().forEach(SimulatedMember::start);
  }

  private void undo(SimulatedMember leader, TableEntry entry, double lost) {
    TableCommand command =
        entry.owner().isEmpty() || random.nextDouble() < lost
            ? new TableCommand.Remove(entry.name(), entry.token())
            : new TableCommand.Assign(entry.name(), entry.token(), entry.holder(), "", 0);
    Leadership leadership = leader.running().leadership();
    if (leadership != null) {
      propose(leader, command, leadership);
    }
  }

  // --- processes

  private void startNode(SessionMachine machine) {
    List<SimulatedClusterNode> seeds =
        nodes.values().stream()
            .filter(one -> !joinsOnlyVoters || one.machine instanceof MemberMachine)
            .filter(one ->
                (calm && !joinsOnlyVoters)
                    ? one.mayRun()
                    : one.isAlive() && one.agent.state() != NodeAgent.State.ENDED)
            .toList();
    boolean isAlone = seeds.isEmpty() || (!calm && random.nextInt(8) == 0);
    SimulatedClusterNode node =
        new SimulatedClusterNode(
            this,
            machine,
            machine instanceof MemberMachine ? epoch : 0,
            isAlone ? null : seeds.get(random.nextInt(seeds.size())));
    nodes.put(machine.index(), node);
    byAddress.put(node.id.address(), node);
    machine.later(random.nextLong(INTERVAL.toNanos()), node::tick);
  }

  private void startArbiter(SimulatedMember member) {
    Configuration voters =
        new Configuration(
            simulation.nodes().stream()
                .map(one -> new Member(one.id(), 1, one.id().value()))
                .toList());
    Arbiter arbiter = new Arbiter(TIMES, new ArbiterProcess(member, voters));
    arbiters.put(member, arbiter);
    MemberMachine machine = new MemberMachine(simulation, member);
    machine.later(0, () -> tick(machine, arbiter));
    if (!hasOutsideVoters) {
      startNode(machine);
    }
  }

  /** The arbiter's view of its process. A crashed node appears as a refused connection. */
  private final class ArbiterProcess implements ArbiterPort {
    private final SimulatedMember member;
    private final Configuration voters;
    private final CoordinationTable table;

    ArbiterProcess(SimulatedMember member, Configuration voters) {
      this.member = member;
      this.voters = voters;
      table = tableOf(member);
    }

    @Override
    public long epoch() {
      return isRestoring ? 0 : epoch;
    }

    @Override
    public TableView table() {
      return table.view();
    }

    @Override
    public List<Majorities.Group> groups() {
      return List.of(Majorities.Group.of(voters, member.id()));
    }

    @Override
    public boolean hasMember(String address) {
      return voters.members().stream().anyMatch(one -> one.address().equals(address));
    }

    @Override
    public boolean answers(String address) {
      return false;
    }

    @Override
    public Sign signOf(ClusterNode node) {
      SimulatedClusterNode present = byAddress.get(node.address());
      boolean runs = present != null && present.id.equals(node) && present.isAlive();
      return runs ? Sign.NONE : Sign.REFUSES;
    }
  }

  private void tick(MemberMachine machine, Arbiter arbiter) {
    Leadership leadership = machine.node().running().leadership();
    if (leadership != null) {
      for (TableCommand command : arbiter.tick(leadership, machine.localNanos())) {
        if (command instanceof TableCommand.Assign assign && !assign.owner().isEmpty()) {
          checkStopped(assign.holder().life(), epoch); // The expulsion could commit at once.
        }
        machine.later(
            random.nextLong(random.nextInt(5) == 0 ? SECOND : SECOND / 1000),
            () -> propose(machine.node(), command, leadership));
      }
    }
    machine.later(machine.virtualDuration(INTERVAL.toNanos()), () -> tick(machine, arbiter));
  }

  private void propose(SimulatedMember leader, TableCommand command, Leadership leadership) {
    simulation
        .operations()
        .propose(
            leader, command.toBytes(), leadership.term(), Duration.ofSeconds(2), outcome -> {});
  }

  private static CoordinationTable tableOf(SimulatedMember member) {
    return ((HashedState) member.running().state()).table();
  }

  SimulatedClusterNode anyNode() {
    return List.copyOf(nodes.values()).get(random.nextInt(nodes.size()));
  }

  long nowNanos() {
    return simulation.nowNanos();
  }

  // --- the network

  void carry(SessionMachine from, SessionMachine to, Runnable delivery) {
    simulation.network().carry(from.index(), to.index(), at -> to.arrives(at, delivery));
  }

  boolean connects(SessionMachine from, ClusterNode to) {
    SimulatedClusterNode node = Objects.requireNonNull(byAddress.get(to.address()));
    return node.id.equals(to)
        && node.isAlive()
        && !simulation.network().link(from.index(), node.machine.index()).cut
        && !simulation.network().link(node.machine.index(), from.index()).cut;
  }

  void report(SimulatedClusterNode from, Report report) {
    if (from == freezing) {
      freezing = null;
      freeze(from);
    }
    for (SimulatedMember member : simulation.nodes()) {
      if (member.isLeader()) {
        MemberMachine leader = new MemberMachine(simulation, member);
        carry(from.machine, leader, () -> answer(leader, from.machine, report));
      }
    }
  }

  private void answer(MemberMachine leader, SessionMachine to, Report report) {
    Leadership leadership = leader.node().running().leadership();
    Verdict verdict =
        leadership == null
            ? null
            : Objects.requireNonNull(arbiters.get(leader.node()))
                .onReport(report, leadership, leader.localNanos());
    if (verdict != null) {
      carry(
          leader,
          to,
          () ->
              Objects.requireNonNull(nodes.get(to.index()))
                  .agent
                  .onVerdict(verdict, to.localNanos()));
    }
  }

  // --- invariants

  void committed(Expulsion expulsion, long inEpoch) {
    expelledIn.merge(expulsion.node(), inEpoch, Math::max);
    expelled.put(expulsion.node(), expulsion);
    checkStopped(expulsion.node().uid(), inEpoch);
  }

  private void checkStopped(long uid, long inEpoch) {
    for (SimulatedClusterNode node : nodes.values()) {
      if (node.id.uid() == uid && node.isAlive() && node.firstEpoch() <= inEpoch) {
        require(!node.mayRun(), EXPELLED_EARLY, node.id);
        require(
            nowNanos() - node.handledNanos() >= TIMES.handlerGraceNanos(), EXPELLED_EARLY, node.id);
        require(!node.hasFailedToStop(), "a node stops its work before it is expelled", node.id);
      }
    }
  }

  /** Called whenever a node begins to handle a message. */
  void checkRunning(SimulatedClusterNode node) {
    // If a node was expelled before it had ever run, a later epoch may still let it run.
    require(expelledIn.getOrDefault(node.id, 0L) < node.firstEpoch(), EXPELLED_EARLY, node.id);
    for (SimulatedClusterNode other : nodes.values()) {
      require(
          !other.isAlive() || other.firstEpoch() >= node.firstEpoch() || !other.hasFailedToStop(),
          "the work of an epoch stops before that of the next begins",
          other.id);
      require(!other.mayRun() || other.cluster == node.cluster, "only one Cluster runs", other.id);
      require(
          !mayStart(other) || !other.hasGivenUp(node.id),
          "no node takes over from one that runs",
          other.id);
    }
  }

  private boolean mayStart(SimulatedClusterNode node) {
    return node.isAlive() && node.agent.mayStart(node.machine.localNanos());
  }

  private void require(boolean holds, String invariant, Object where) {
    if (!holds) {
      throw simulation.invariants().violation(invariant, "broken at " + where);
    }
  }
}
