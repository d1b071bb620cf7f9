package io.pekkoraft.testkit;

import io.pekkoraft.coordination.GrantsSettings;
import io.pekkoraft.coordination.Ping;
import io.pekkoraft.coordination.Pong;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedClock;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Simulates singletons and leases in virtual time. The production lease logic runs on machines with
 * drifting clocks. Some of the machines are clients without a member.
 */
final class CoordinationSimulation {
  private final Simulator simulation;
  private final CoordinationFaults faults;
  private final GrantsSettings grantsSettings;
  private final List<String> names;
  private final List<String> leases = List.of("lease/x", "lease/y");
  private final List<ClientMachine> clients = new ArrayList<>();
  private final Map<SimulatedMember, MemberMachine> members = new HashMap<>();
  private final Map<SimulatedMember, SimulatedCoordinator> coordinators = new HashMap<>();
  private final Map<SessionMachine, SimulatedSession> sessions = new HashMap<>();
  private final List<SimulatedSession> everySession = new ArrayList<>();

  /** The boot ids of each member's earlier processes, which a real member keeps on disk. */
  private final Map<SessionMachine, List<Long>> endedBootIds = new HashMap<>();

  private final CoordinationChecks checks;
  private long longestGapNanos = 20_000_000;
  private long nextProposalDelayNanos;
  private boolean restless;

  /**
   * @param size the number of members
   * @param others the number of machines without a member
   * @param singletons the number of singletons, each of which any session can host
   */
  CoordinationSimulation(
      int size,
      int others,
      int singletons,
      NodeSettings settings,
      double drift,
      long seed,
      String replay,
      CoordinationFaults faults) {
    this.simulation = CheckedSimulator.of(size, others, settings, drift, seed, replay);
    this.faults = faults;
    this.grantsSettings =
        faults.settings(
            new GrantsSettings(
                settings.electionTimeout().toNanos(),
                settings.driftBound(),
                settings.heartbeatInterval().toNanos(),
                Duration.ofMillis(100).toNanos(),
                Duration.ofSeconds(5).toNanos()));
    this.names = IntStream.range(0, singletons).mapToObj(i -> "singleton/" + i).toList();
    this.checks = new CoordinationChecks(this);
    simulation.workload().useTables();
    for (SimulatedMember node : simulation.nodes()) {
      members.put(node, new MemberMachine(simulation, node));
    }
    for (int i = 0; i < others; i++) {
      clients.add(
          new ClientMachine(
              simulation,
              "client" + i,
              size + i,
              SimulatedClock.drawn(simulation.random(), drift)));
    }
    simulation.whenProcessStarts(this::processStarted);
  }

  /** Starts all machines. */
  void start() {
    simulation.nodes().forEach(SimulatedMember::start);
    clients.forEach(this::start);
  }

  void start(ClientMachine client) {
    client.start();
    begin(client);
  }

  private void processStarted(SimulatedMember node) {
    MemberMachine machine = machine(node);
    SimulatedSession last = sessions.get(machine);
    if (last != null) {
      endedBootIds.computeIfAbsent(machine, first -> new ArrayList<>()).add(last.bootId());
    }
    SimulatedCoordinator coordinator = new SimulatedCoordinator(this, node);
    coordinators.put(node, coordinator);
    machine.later(0, coordinator::tick);
    begin(machine);
  }

  private void begin(SessionMachine machine) {
    List<Long> ended = endedBootIds.getOrDefault(machine, List.of());
    SimulatedSession session = new SimulatedSession(this, machine, ended);
    sessions.put(machine, session);
    everySession.removeIf(old -> !old.isAlive());
    everySession.add(session);
    machine.later(simulation.random().nextLong(1_000_000), session::tick);
  }

  /**
   * Delays the next command that a coordinator, which grants and revokes the leases, proposes to
   * its own member.
   */
  void delayNextProposal(long nanos) {
    nextProposalDelayNanos = nanos;
  }

  boolean awaitsProposalToDelay() {
    return nextProposalDelayNanos > 0;
  }

  long takeProposalDelayNanos() {
    long nanos = nextProposalDelayNanos;
    nextProposalDelayNanos = 0;
    return nanos;
  }

  Simulator simulation() {
    return simulation;
  }

  CoordinationFaults faults() {
    return faults;
  }

  CoordinationChecks checks() {
    return checks;
  }

  GrantsSettings grantsSettings() {
    return grantsSettings;
  }

  /** Returns the settings for one member, whose election timeout may differ from the others'. */
  GrantsSettings grantsSettings(SimulatedMember node) {
    boolean own = node.electionTimeoutNanos() != simulation.electionTimeoutNanos();
    return own
        ? new GrantsSettings(
            node.electionTimeoutNanos(),
            grantsSettings.driftBound(),
            grantsSettings.pingIntervalNanos(),
            grantsSettings.handlerGraceNanos(),
            grantsSettings.rebalanceAfterNanos())
        : grantsSettings;
  }

  /** Returns the names of the singletons. */
  List<String> names() {
    return names;
  }

  /** Returns the names of the leases that sessions acquire and release. */
  List<String> leases() {
    return leases;
  }

  List<ClientMachine> clients() {
    return clients;
  }

  /** Returns the sessions whose processes are running. */
  List<SimulatedSession> sessions() {
    return everySession.stream().filter(SimulatedSession::isAlive).toList();
  }

  /** Returns the number of machines, including clients. */
  int machines() {
    return members.size() + clients.size();
  }

  MemberMachine machine(SimulatedMember node) {
    MemberMachine machine = members.get(node);
    if (machine == null) {
      throw new IllegalArgumentException("no machine of " + node.id());
    }
    return machine;
  }

  /**
   * Returns whether the simulation is restless: sessions then release their grants at random, and
   * members are sometimes busy.
   */
  boolean isRestless() {
    return restless;
  }

  void setRestless(boolean now) {
    restless = now;
  }

  /**
   * Returns the longest run time of a handler. It is shorter than the grace period in which a
   * handler may finish after its lease has ended, even when measured by a clock with the maximum
   * drift.
   */
  long longestHandlerNanos() {
    return 80_000_000;
  }

  long longestGapNanos() {
    return longestGapNanos;
  }

  void setLongestGap(long nanos) {
    longestGapNanos = nanos;
  }

  // --- messages

  void carry(SessionMachine from, SessionMachine to, Runnable delivery) {
    simulation.network().carry(from.index(), to.index(), at -> to.arrives(at, delivery));
  }

  void onPing(SimulatedMember at, Ping ping, SessionMachine from) {
    SimulatedCoordinator coordinator = coordinators.get(at);
    if (coordinator != null && coordinator.isOf(at.running())) {
      coordinator.onPing(ping, from);
    }
  }

  void onPong(SessionMachine at, Pong pong, SimulatedMember from) {
    SimulatedSession session = sessions.get(at);
    if (session != null && session.isAlive()) {
      session.onPong(pong, from);
      checks.oneHolds(everySession, names);
      checks.oneHolds(everySession, leases);
    }
  }
}
