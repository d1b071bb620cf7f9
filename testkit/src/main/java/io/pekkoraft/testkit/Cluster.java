package io.pekkoraft.testkit;

import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.TypedStateMachine;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.client.Requests;
import io.pekkoraft.testkit.client.SimulatedGroup;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.engine.WrittenLogs;
import io.pekkoraft.testkit.fault.RandomFaults;
import io.pekkoraft.testkit.fault.Recovery;
import io.pekkoraft.testkit.fault.SwarmSetup;
import io.pekkoraft.testkit.fault.SwarmWorld;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.workload.ApplicationState;
import io.pekkoraft.testkit.workload.SimulatedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.annotation.ApiMayChange;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A group in a test's hands, in the words of the people who tell scenarios: cut, hold, release,
 * elapse, crash. With an application's own state machine it is made by {@link RaftTestKit};
 * without, by {@link #of(int)}, to test Raft itself. Members are called a, b, c…; heartbeats every
 * 100 ms, elections after 1 to 2 s, messages take 1 ms, disks less. All invariants are checked all
 * the while: what violates one ends the run with an {@link InvariantViolation} that names the seed.
 *
 * <p>Nothing happens by itself: virtual time passes in {@link #elapse(Duration)}, in the methods
 * that wait, and in nothing else. To be used by one thread.
 */
@ApiMayChange
public final class Cluster extends MessagesInHand {
  /** 100 ms heartbeats, 1 s election timeout; the units of the scenarios. */
  public static final NodeSettings SETTINGS =
      new NodeSettings(
          Duration.ofMillis(100),
          Duration.ofMillis(1000),
          0.1,
          16,
          4096,
          4,
          1024,
          64 * 1024,
          1024 * 1024,
          128);

  /** Within which a leader must be there once nothing is wrong: four times the longest timeout. */
  public static final Duration ELECTION_LIMIT = Duration.ofSeconds(8);

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** For so long newcomers may catch up. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Simulator simulation;
  private final Requests requests = new Requests(this);
  private final WrittenLogs logs;

  @InternalApi
  public Cluster(Simulator simulation) {
    super(simulation);
    this.simulation = simulation;
    this.logs = new WrittenLogs(simulation);
    Pictures.made(() -> Picture.of(handle()));
  }

  /** A group none of whose members has started; its messages go as bytes. */
  static Cluster through(Simulator simulation) {
    Cluster cluster = new Cluster(simulation);
    UnaryOperator<Envelope> codec = SwarmSetup.codec();
    simulation.network().setWire(envelope -> cluster.leaves(codec.apply(envelope)));
    return cluster;
  }

  /** {@link #SETTINGS}, seed 1; all members start at once. */
  public static Cluster of(int size) {
    return of(size, SETTINGS, 1);
  }

  /** All members start at once. */
  public static Cluster of(int size, NodeSettings settings, long seed) {
    String replay = "a scenario of " + size + ", seed " + seed;
    Cluster cluster = new Cluster(CheckedSimulator.of(size, settings, 0, seed, replay));
    cluster.simulation.nodes().forEach(SimulatedMember::start);
    return cluster;
  }

  /**
   * The same.
   *
   * @param witnesses so many of the members, the last ones, keep no commands and never lead
   */
  public static Cluster withWitnesses(int size, int witnesses) {
    String replay = "a scenario of " + size + ", " + witnesses + " of them witnesses";
    Cluster cluster = new Cluster(CheckedSimulator.of(size, witnesses, 0, SETTINGS, 0, 1, replay));
    cluster.simulation.nodes().forEach(SimulatedMember::start);
    return cluster;
  }

  public Simulation simulation() {
    return handle();
  }

  Simulator simulator() {
    return simulation;
  }

  /** The names of all members, running or not. */
  public List<String> members() {
    return others();
  }

  /** All but these. */
  public List<String> others(String... names) {
    List<String> others = new ArrayList<>();
    for (SimulatedMember node : simulation.nodes()) {
      if (!List.of(names).contains(node.id().value())) {
        others.add(node.id().value());
      }
    }
    return others;
  }

  // --- time

  public void elapse(long millis) {
    elapse(Duration.ofMillis(millis));
  }

  /** Lets virtual time pass; all that falls into it has happened when this returns. */
  public void elapse(Duration time) {
    requests.look();
    simulation.elapse(time);
  }

  /** Virtual time since the start. */
  public Duration now() {
    return Duration.ofNanos(simulation.nowNanos());
  }

  /** Does this every so often from now on, while time passes: a client, say. */
  public void every(Duration gap, Runnable what) {
    simulation.schedule(
        gap.toNanos(),
        () -> {
          what.run();
          every(gap, what);
        });
  }

  /**
   * Lets time pass until it is so.
   *
   * @param what in words, for the report
   * @throws AssertionError if it is not so within {@code limit} of virtual time
   */
  public void await(String what, Duration limit, BooleanSupplier condition) {
    if (!simulation.await(condition, limit)) {
      throw simulation.invariants().violation(what, "not within " + limit + keptBack());
    }
  }

  private String keptBack() {
    int held = simulation.network().held().size();
    return held == 0 ? "" : "; " + held + " messages are held until they are released";
  }

  /**
   * Waits for a leader; one that others have replaced, and that has not noticed, does not count.
   *
   * @return its name
   */
  public String awaitLeader() {
    return awaitLeaderAmong(others());
  }

  public String awaitLeaderAmong(List<String> names) {
    String[] leader = new String[1];
    await(
        "a leader among " + names,
        ELECTION_LIMIT,
        () -> {
          for (String name : names) {
            if (member(name).isLeader() && term(name) == highestTerm()) {
              leader[0] = name;
              return true;
            }
          }
          return false;
        });
    return leader[0];
  }

  public void awaitRole(String name, RaftStatus.Role role, long millis) {
    await(name + " is " + role, Duration.ofMillis(millis), () -> member(name).kind() == role);
  }

  /** Waits until a member has applied this entry, as it is after the state machine saw it. */
  public void awaitApplied(String name, long index) {
    SimulatedMember node = member(name);
    await(
        name + " has applied " + index,
        Duration.ofSeconds(30),
        () -> node.isRunning() && simulation.invariants().appliedIndex(node) >= index);
  }

  /** Waits until all have applied the same, all of it on all disks; all must run. */
  public void awaitConverged() {
    await("all members converge", Duration.ofSeconds(30), new Recovery(simulation)::isConverged);
  }

  // --- clients

  /**
   * Proposes a command through a member, and returns at once.
   *
   * @param timeout of virtual time, after which it has ended for certain, if only in doubt
   * @return what becomes of it, while time passes
   */
  public Operation propose(String name, byte[] command, Duration timeout) {
    return simulation.operations().propose(member(name), command, 0, timeout, outcome -> {});
  }

  /**
   * A member as the application sees it, for code that is given a {@link RaftGroup}. Its methods
   * may be called from any thread; what they ask enters the run, and is answered, while this
   * cluster's thread lets time pass, or is in {@link #serving}. Outlives crashes: while the member
   * is down, requests end by their timeouts.
   */
  public RaftGroup group(String name) {
    return new SimulatedGroup(simulation, member(name), requests);
  }

  /**
   * Does something that waits for other threads, such as an actor's answer to a probe, and serves
   * what those ask of {@link #group} meanwhile. Virtual time passes only while a request is open,
   * so one thread's requests, one after the other, give the same run each time.
   *
   * @param blocking run in a thread of its own; must not touch this cluster
   * @return its result
   * @throws AssertionError if it fails, or takes longer than 10 s of real time
   */
  public <T> T serving(Callable<T> blocking) {
    return requests.serving(blocking, Duration.ofSeconds(10));
  }

  /** {@link TypedClient#call} with bytes as they are. */
  public byte[] call(String name, byte[] command) {
    return this.<byte[], byte[]>client(bytes -> bytes, bytes -> bytes).call(name, command);
  }

  /** A client that speaks the application's own types. */
  public <C, R> TypedClient<C, R> client(
      Function<C, byte[]> toBytes, Function<byte[], R> toResult) {
    return new TypedClient<>(this, toBytes, done -> toResult.apply(done.result()));
  }

  /** A client of a {@link TypedStateMachine}, which has the same codecs. */
  public <C, A> TypedClient<C, A> client(Codecs<C, ?, A> codecs) {
    return new TypedClient<>(this, codecs.commands()::toBytes, codecs::answer);
  }

  /**
   * The state machine of a member as it is now, to be looked at only.
   *
   * @throws IllegalStateException if the member is down, or has another kind of state machine
   */
  public <S extends StateMachine> S stateMachine(String name, Class<S> type) {
    SimulatedState state = member(name).running().state();
    if (state instanceof ApplicationState application && type.isInstance(application.machine())) {
      return type.cast(application.machine());
    }
    Object there =
        state instanceof ApplicationState application
            ? application.machine().getClass().getName()
            : "none of an application";
    throw new IllegalStateException(name + " has no " + type.getName() + ", but " + there);
  }

  public Operation propose(String name) {
    return simulation.operations().propose(member(name), 16, TIMEOUT);
  }

  /** Proposes and waits until it is committed. */
  public void commit(String name) {
    Operation operation = propose(name);
    await(
        "a command is committed", TIMEOUT, () -> operation.outcome() instanceof Outcome.Committed);
  }

  /** Asks for a leadership transfer; see {@link TransferOperation#outcome}. */
  public TransferOperation transfer(String from, String to) {
    return simulation.operations().transfer(member(from), NodeId.of(to), TIMEOUT);
  }

  // --- members

  /**
   * Starts a process with an empty disk that is no member yet; {@link #changeMembers} admits it.
   *
   * @return its name
   */
  public String join() {
    SimulatedMember node = simulation.join();
    node.start();
    return node.id().value();
  }

  /** The same, for a witness. */
  public String joinAsWitness() {
    SimulatedMember node = simulation.join(true);
    node.start();
    return node.id().value();
  }

  /**
   * Asks for other members through one of them, and returns at once. The present members are
   * expected to be those that are agreed on now.
   *
   * @param voters who shall vote
   * @return what becomes of it, while time passes
   */
  public MembersOperation changeMembers(String through, String... voters) {
    return changeMembers(through, List.of(voters), List.of());
  }

  /**
   * The same, with learners, who have the log and are not counted.
   *
   * @throws IllegalArgumentException if no group can have these members
   */
  public MembersOperation changeMembers(
      String through, List<String> voters, List<String> learners) {
    return simulation
        .operations()
        .changeMembers(
            member(through),
            simulation.configuration(),
            new Configuration(members(voters), members(learners)),
            PATIENCE,
            PATIENCE.plus(TIMEOUT));
  }

  private List<Member> members(List<String> names) {
    return names.stream().map(name -> member(name).member()).toList();
  }

  /** Waits until the members that were asked for are agreed on. */
  public void awaitChanged(MembersOperation change) {
    await(
        "the members change: " + change,
        PATIENCE,
        () -> change.outcome() instanceof MembershipOutcome.Changed);
  }

  /** The members that are agreed on now. */
  public Configuration configuration() {
    return simulation.configuration();
  }

  // --- faults

  public void cutOneWay(String from, String to) {
    simulation.network().cutOneWay(member(from).index(), member(to).index());
    simulation.noteWorld("cut " + from + " -> " + to);
  }

  public void cut(String one, String other) {
    simulation.network().cut(member(one).index(), member(other).index());
    simulation.noteWorld("cut " + one + " - " + other);
  }

  /** These on one side, all others on the other: nothing passes between the two. */
  public void partition(String... side) {
    for (String name : side) {
      others(side).forEach(other -> cut(name, other));
    }
  }

  /** Nothing from nor to it passes. */
  public void isolate(String name) {
    others(name).forEach(other -> cut(name, other));
  }

  /**
   * All cuts end, and so does what was said about kinds of messages; holds and what they have stay,
   * until {@link #releaseAll} or {@link #calm}.
   */
  public void heal() {
    simulation.network().healAll();
    simulation.network().rules().clear();
    simulation.noteWorld("heal");
  }

  /**
   * Ends a member's process at once. A write on its way to the disk is there afterwards, or not, as
   * the seed has it.
   *
   * @throws IllegalStateException if it is down already
   */
  public void crash(String name) {
    member(name).running();
    member(name).crash();
  }

  /**
   * The same, with nothing left to chance.
   *
   * @param written whether a write on its way to the disk is there afterwards
   */
  public void crash(String name, boolean written) {
    member(name).running().storage().decideInFlight(written);
    member(name).crash();
  }

  /**
   * Starts a member that is down, with what is on its disk.
   *
   * @throws IllegalStateException if it runs
   */
  public void start(String name) {
    member(name).start();
  }

  /** Crashes a member if it runs, and starts it again. */
  public void restart(String name) {
    member(name).crash();
    start(name);
  }

  /**
   * The same with another state machine, as in a rolling upgrade, or when that is taken back. The
   * member has it from now on, at each start.
   *
   * @param newStateMachine as for {@link RaftTestKit#of}
   * @throws IllegalStateException if the cluster was not made by a {@link RaftTestKit}
   */
  public void restart(String name, Supplier<? extends StateMachine> newStateMachine) {
    simulation.workload().upgrade(member(name).id(), newStateMachine);
    restart(name);
  }

  /** Stops a member's process, as a long pause of a virtual machine does: time goes on. */
  public void pause(String name) {
    member(name).running();
    member(name).pause();
  }

  public void resume(String name) {
    member(name).resume();
  }

  /**
   * The election timer of a member fires now, as if it had waited long enough: it asks for an
   * election, also while there is a leader. Others vote for it by the rules, so for nobody within
   * an election timeout of their start, or of hearing a leader.
   *
   * @throws IllegalStateException if it has none: it leads, or takes no part
   */
  public void fireElectionTimer(String name) {
    member(name).running().timers().fireElectionTimer();
    simulation.elapse(Duration.ZERO);
  }

  // --- disks

  /**
   * Puts entries without a command on the disk of a member that is down, behind those that are
   * there: one for each term.
   *
   * @throws IllegalArgumentException if that is no log that Raft can have
   */
  public void writeLog(String name, long... terms) {
    for (long term : terms) {
      logs.add(member(name), term, null);
    }
  }

  /**
   * Puts entries of one term on the disk of a member that is down, behind those that are there,
   * with commands for the state machine. Several members may be given the same.
   *
   * @throws IllegalArgumentException if that is no log that Raft can have
   */
  public void writeLog(String name, long term, List<byte[]> commands) {
    for (byte[] command : commands) {
      logs.add(member(name), term, command);
    }
  }

  /**
   * The disk of a member that is down says that it has seen this term, and for whom it has voted.
   *
   * @param vote null for nobody
   */
  public void writeTerm(String name, long term, @Nullable String vote) {
    logs.setTerm(member(name), term, vote == null ? null : member(vote).id());
  }

  /**
   * Damages the newest entry on the disk of a member that is down. It finds out when it starts, and
   * takes no part from then on.
   *
   * @throws IllegalStateException if it runs, or has no entry outside of a snapshot
   */
  public void damage(String name) {
    SimulatedMember node = member(name);
    if (node.isRunning() || !node.disk().damageLastEntry()) {
      throw new IllegalStateException(
          name + (node.isRunning() ? " runs" : " has no entry on its disk"));
    }
    node.damaged();
  }

  /**
   * A member that is down loses its disk, and has an empty one. What it had promised is gone with
   * it, so it takes no part from then on.
   *
   * @throws IllegalStateException if it runs
   */
  public void wipe(String name) {
    member(name).wipe();
  }

  /** What it writes from now on stays on its way to the disk. */
  public void holdWrites(String name) {
    member(name).running().storage().holdWrites();
  }

  public void releaseWrites(String name) {
    member(name).running().storage().releaseWrites();
  }

  /** Its state machine does nothing more, until it is released or its process ends. */
  public void holdStateMachine(String name) {
    member(name).running().hangStateMachine(true);
  }

  public void releaseStateMachine(String name) {
    member(name).running().hangStateMachine(false);
  }

  /** Its disk takes so many times longer, from now on until its process ends. */
  public void slowDisk(String name, int factor) {
    if (factor < 1) {
      throw new IllegalArgumentException("a slow disk takes 1 time as long or more: " + factor);
    }
    member(name).running().storage().slowDisk(factor, Long.MAX_VALUE);
  }

  /**
   * Its next write fails: stored or not, nobody knows. From then on the member takes no part, until
   * it is {@link #restart restarted}.
   */
  public void failNextWrite(String name) {
    member(name).running().storage().failNextWrite();
  }

  /**
   * The same, with nothing left to chance.
   *
   * @param stored whether that write is on the disk nevertheless
   */
  public void failNextWrite(String name, boolean stored) {
    member(name).running().storage().decideInFlight(stored);
    failNextWrite(name);
  }

  /**
   * @see RandomFaults
   */
  public void faults(Duration time) {
    new RandomFaults(simulation, new SplittableRandom(simulation.random().nextLong())).run(time);
  }

  /**
   * Nothing is wrong any more, whatever was said before: {@link #heal}, and holds end and what they
   * have arrives; all members run, their disks and state machines answer at once.
   */
  public void calm() {
    releaseAll();
    heal();
    new SwarmWorld(simulation).calm();
  }

  /**
   * Puts all in order, as {@link #calm} does, and then insists on what must happen once nothing
   * goes wrong any more: a leader, a committed command, and all members alike, each within its
   * time.
   *
   * @throws InvariantViolation naming what did not happen
   */
  public void checkRecovery() {
    calm();
    new Recovery(simulation).check(() -> {});
  }

  // --- what is so

  /** The members, and the last events of the run, for a person who asks why. */
  public String report(String headline) {
    return simulation.report(headline, "");
  }

  /** Who leads in the newest term, if anybody; null otherwise. */
  public @Nullable String leader() {
    for (String name : members()) {
      if (member(name).isLeader() && term(name) == highestTerm()) {
        return name;
      }
    }
    return null;
  }

  public boolean isRunning(String name) {
    return member(name).isRunning();
  }

  /** What a running member says about itself, as it would in production. */
  public RaftStatus status(String name) {
    return member(name).status();
  }

  /** What this member's state machine has applied; 0 before the first entry. */
  public long appliedIndex(String name) {
    return simulation.invariants().appliedIndex(member(name));
  }

  /** This member may fail or raise an alarm from now on, without failing the run. */
  public void expectAlarm(String name) {
    simulation.invariants().expectFailure(member(name));
  }

  public List<String> alarms(String name) {
    return simulation.invariants().alarms(member(name));
  }

  public RaftStatus.Role role(String name) {
    return member(name).kind();
  }

  public long term(String name) {
    return member(name).state().term();
  }

  public long highestTerm() {
    return simulation.nodes().stream()
        .filter(SimulatedMember::isRunning)
        .mapToLong(node -> node.state().term())
        .max()
        .orElse(0);
  }
}
