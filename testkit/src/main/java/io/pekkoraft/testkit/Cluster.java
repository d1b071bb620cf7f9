package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.TypedStateMachine;
import io.pekkoraft.codec.WireForms;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.client.ReplicatedClients;
import io.pekkoraft.testkit.client.Requests;
import io.pekkoraft.testkit.client.SimulatedGroup;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.engine.WrittenLogs;
import io.pekkoraft.testkit.fault.RandomFaults;
import io.pekkoraft.testkit.fault.RecordedWorld;
import io.pekkoraft.testkit.fault.Recovery;
import io.pekkoraft.testkit.fault.SwarmSetup;
import io.pekkoraft.testkit.fault.SwarmWorld;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.search.FaultPeriod;
import io.pekkoraft.testkit.search.Story;
import io.pekkoraft.testkit.workload.ApplicationState;
import io.pekkoraft.testkit.workload.SimulatedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A simulated group whose network, disks, processes and time are controlled by a test. Create it
 * with {@link RaftTestKit} to test your own state machine, or with {@link #of(int)} to test Raft
 * itself.
 *
 * <pre>{@code
 * Cluster cluster = RaftTestKit.of(Counter::new).start();
 * String leader = cluster.awaitLeader();
 * cluster.call(leader, new byte[0]);
 *
 * cluster.isolate(leader);
 * String next = cluster.awaitLeaderAmong(cluster.others(leader));
 * cluster.call(next, new byte[0]);
 *
 * cluster.heal();
 * cluster.awaitConverged();
 * }</pre>
 *
 * <p>The members are named a, b, c and so on. By default, heartbeats are sent every 100 ms, an
 * election starts after 1 to 2 s, a message takes 1 ms, and a disk write takes less than 1 ms. The
 * invariants of Raft are checked throughout, and a violation ends the run with an {@link
 * InvariantViolation} that names the seed.
 *
 * <p>Virtual time passes only in {@link #elapse(Duration)} and in the methods that wait, so nothing
 * happens between your calls. Use a cluster from one thread only.
 */
@StableApi
public final class Cluster extends MessagesInHand {
  /**
   * The settings that {@link #of(int)} and the test kit's scenario files use: a heartbeat every 100
   * ms and an election timeout of 1 s.
   */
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

  /**
   * The time within which a group without faults must elect a leader: four times the longest
   * election timeout.
   */
  public static final Duration ELECTION_LIMIT = Duration.ofSeconds(8);

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** The time limit for new members to catch up. */
  private static final Duration CATCH_UP_LIMIT = Duration.ofSeconds(10);

  private final Simulator simulation;
  private final Requests requests = new Requests(this);
  private final WrittenLogs logs;
  private final Map<String, ReplicatedRef<?>> refs = new HashMap<>();
  private @Nullable ReplicatedClients replicated;

  /** The definitions of the members that were restarted with one of their own. */
  private final Map<String, ReplicatedClients> upgraded = new HashMap<>();

  @InternalApi
  public Cluster(Simulator simulation) {
    super(simulation);
    this.simulation = simulation;
    this.logs = new WrittenLogs(simulation);
    simulation.onUse(requests::takeOver);
    Pictures.made(() -> Picture.of(handle()));
  }

  /** Creates a group whose messages are serialized. No member is started. */
  static Cluster through(Simulator simulation) {
    Cluster cluster = new Cluster(simulation);
    UnaryOperator<Envelope> codec = SwarmSetup.codec();
    simulation.network().setWire(envelope -> WireForms.toWire(codec.apply(envelope)));
    return cluster;
  }

  /** Creates a group with {@link #SETTINGS} and seed 1, and starts all its members. */
  public static Cluster of(int size) {
    return of(size, SETTINGS, 1);
  }

  /** Creates a group and starts all its members. */
  public static Cluster of(int size, NodeSettings settings, long seed) {
    String replay = "a scenario of " + size + ", seed " + seed;
    Cluster cluster = new Cluster(CheckedSimulator.of(size, settings, 0, seed, replay));
    cluster.simulation.nodes().forEach(SimulatedMember::start);
    return cluster;
  }

  /**
   * Creates and starts a group like {@link #of(int)}, in which some members are witnesses.
   *
   * @param witnesses how many of the last members are witnesses. A witness votes, but stores no
   *     commands and never becomes the leader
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

  /** Returns the names of all members, whether they are running or not. */
  public List<String> members() {
    return others();
  }

  /** Returns the names of all members except the given ones. */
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

  /** Lets this many milliseconds of virtual time pass. */
  public void elapse(long millis) {
    elapse(Duration.ofMillis(millis));
  }

  /**
   * Lets virtual time pass. When this method returns, every event that was due in that time has
   * happened.
   */
  public void elapse(Duration time) {
    choices().checkTime();
    requests.startQueued();
    simulation.elapse(time);
  }

  /** Returns the virtual time since the start. */
  public Duration now() {
    return Duration.ofNanos(simulation.nowNanos());
  }

  /**
   * Runs an action repeatedly, once per {@code gap} of virtual time from now on. Use it to simulate
   * a client, for example.
   */
  public void every(Duration gap, Runnable what) {
    simulation.schedule(
        gap.toNanos(),
        () -> {
          what.run();
          every(gap, what);
        });
  }

  /**
   * Lets virtual time pass until the condition is true.
   *
   * @param what a description of the condition, for the failure report
   * @throws AssertionError if the condition is not true within {@code limit} of virtual time
   */
  public void await(String what, Duration limit, BooleanSupplier condition) {
    choices().checkTime();
    if (!simulation.await(condition, limit)) {
      throw simulation
          .invariants()
          .violation(null, what, Story.waitedInVain(what, limit), keptBack(), null);
    }
  }

  private String keptBack() {
    int held = simulation.network().held().size();
    return held == 0 ? "" : held + " messages are held until they are released";
  }

  /**
   * Waits until there is a leader. A former leader that has not yet noticed its replacement does
   * not count.
   *
   * @return the name of the leader
   */
  public String awaitLeader() {
    return awaitLeaderAmong(others());
  }

  /**
   * Waits until one of the given members is the leader of the highest term, and returns its name.
   */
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
    // A new group starts at the first version of its state machine, and raises the version once all
    // members are known to support a newer one. Wait for that, or the group would stay at the first
    // version if the test crashed a member now.
    SimulatedMember elected = member(leader[0]);
    simulation.await(
        () -> !elected.awaitsVersion(), Duration.ofNanos(elected.electionTimeoutNanos()));
    return leader[0];
  }

  /** Waits until a member has the given role, for at most {@code millis} of virtual time. */
  public void awaitRole(String name, RaftStatus.Role role, long millis) {
    await(name + " is " + role, Duration.ofMillis(millis), () -> member(name).kind() == role);
  }

  /** Waits until the member's state machine has applied the entry at {@code index}. */
  public void awaitApplied(String name, long index) {
    SimulatedMember node = member(name);
    await(
        name + " has applied " + index,
        Duration.ofSeconds(30),
        () -> node.isRunning() && simulation.invariants().appliedIndex(node) >= index);
  }

  /**
   * Waits until all members have stored and applied the same entries. All members must be running.
   */
  public void awaitConverged() {
    await("all members converge", Duration.ofSeconds(30), new Recovery(simulation)::isConverged);
  }

  // --- clients

  /**
   * Proposes a command through a member, and returns at once.
   *
   * @param timeout the longest virtual time until the operation has an outcome, which may be {@code
   *     Indeterminate}
   * @return the operation, which gets its outcome while virtual time passes
   */
  public Operation propose(String name, byte[] command, Duration timeout) {
    return told(
        simulation.workload().describeCommand(command),
        name,
        simulation.operations().propose(member(name), command, 0, timeout, outcome -> {}));
  }

  /** Adds a proposal to the failure report. */
  private Operation told(String command, String name, Operation operation) {
    simulation
        .story()
        .request(
            () -> "propose " + command + " through " + name,
            () -> {
              Outcome outcome = operation.outcome();
              if (outcome instanceof Outcome.Committed committed) {
                return "committed at index " + committed.index();
              }
              return outcome == null ? null : new Story.NotDone(outcome);
            });
    return operation;
  }

  /**
   * Returns a member as a {@link RaftGroup}, for testing application code that needs a {@code
   * RaftGroup}. Any thread may call its methods. The requests are processed and answered while this
   * cluster's thread lets time pass or is inside {@link #serving}. The returned object stays valid
   * when the member crashes: while the member is down, requests end at their timeouts.
   */
  public RaftGroup group(String name) {
    return new SimulatedGroup(simulation, member(name), requests);
  }

  /**
   * Runs code that waits for other threads, such as a test probe that waits for an actor.
   * Meanwhile, this method serves the requests that those threads make to {@link #group}. Virtual
   * time passes only while a request is pending, so the test is reproducible if one thread makes
   * its requests one after the other.
   *
   * @param blocking the code, which runs on a thread of its own and must not use this cluster
   * @return the result of the code
   * @throws AssertionError if the code fails or takes more than 10 s of real time
   */
  public <T> T serving(Callable<T> blocking) {
    return requests.serving(blocking, Duration.ofSeconds(10));
  }

  /** Proposes a command as bytes and waits for its result; see {@link TypedClient#call}. */
  public byte[] call(String name, byte[] command) {
    return this.<byte[], byte[]>client(bytes -> bytes, bytes -> bytes).call(name, command);
  }

  /**
   * Returns a client that converts the application's commands and results with the given functions.
   */
  public <C, R> TypedClient<C, R> client(
      Function<C, byte[]> toBytes, Function<byte[], R> toResult) {
    return new TypedClient<>(this, toBytes, done -> toResult.apply(done.result()));
  }

  /**
   * Returns a client for a {@link TypedStateMachine}. Pass the codecs that the state machine uses.
   */
  public <C, A> TypedClient<C, A> client(Codecs<C, ?, A> codecs) {
    return new TypedClient<>(this, codecs.commands()::toBytes, codecs::answer);
  }

  /**
   * Returns the present state machine of a member. Inspect it, but do not change it.
   *
   * @throws IllegalStateException if the member is down, or if its state machine has another type
   */
  public <S extends StateMachine> S stateMachine(String name, Class<S> type) {
    SimulatedState state = member(name).running().state();
    if (state instanceof ApplicationState application && type.isInstance(application.machine())) {
      return type.cast(application.machine());
    }
    Object there =
        state instanceof ApplicationState application
            ? application.machine().getClass().getName()
            : "only the test kit's built-in state";
    throw new IllegalStateException(name + " has no " + type.getName() + ", but " + there);
  }

  /** Proposes a generated command of 16 bytes through a member, and returns at once. */
  public Operation propose(String name) {
    return told("a command", name, simulation.operations().propose(member(name), 16, TIMEOUT));
  }

  /** Proposes a generated command through a member, and waits until it is committed. */
  public void commit(String name) {
    Operation operation = propose(name);
    await(
        "a command is committed", TIMEOUT, () -> operation.outcome() instanceof Outcome.Committed);
  }

  /** Requests a leadership transfer, and returns at once; see {@link TransferOperation#outcome}. */
  public TransferOperation transfer(String from, String to) {
    step("transfer the leadership from " + from + " to " + to);
    return simulation.operations().transfer(member(from), NodeId.of(to), TIMEOUT);
  }

  // --- replicated state

  void replicate(@Nullable ReplicatedClients clients) {
    replicated = clients;
  }

  /**
   * Sends a command through a member, as {@link ReplicatedRef#ask} does, and lets virtual time pass
   * until the reply arrives.
   *
   * @throws io.pekkoraft.api.RaftRequestException if the command gets no reply
   */
  public <R> R ask(String member, Command<R> command) {
    return await(anyRef(member).ask(command));
  }

  /**
   * Reads through a member, as {@link ReplicatedRef#read} does, and lets virtual time pass until
   * the reply arrives.
   *
   * @throws io.pekkoraft.api.RaftRequestException if the query gets no reply
   */
  public <R> R read(String member, Query<R> query) {
    return await(anyRef(member).read(query));
  }

  /**
   * Returns the handle through which an application in the given member's process would send its
   * requests. Those requests make progress while virtual time passes, for example in {@link
   * #await(CompletionStage)}. The handle outlives crashes of the member. Use it only in the test's
   * thread. For an actor, create a handle with {@link Replicated#ref} and {@link #group}.
   *
   * @param definition gives the handle its type. Its class and name must match those of the
   *     definition that the member runs
   * @throws IllegalStateException if the member runs another definition, or none
   */
  @SuppressWarnings("unchecked") // both definitions have the same class
  public <S> ReplicatedRef<S> ref(String member, Replicated<S> definition) {
    Replicated<?> running = replicated(member).definition();
    if (running.getClass() != definition.getClass() || !running.name().equals(definition.name())) {
      throw new IllegalStateException(
          "%s runs '%s', a %s"
              .formatted(
                  upgraded.isEmpty() ? "this cluster" : member,
                  running.name(),
                  running.getClass().getName()));
    }
    return (ReplicatedRef<S>) anyRef(member);
  }

  /** Like {@link #ref(String, Replicated)}, for a state that {@link Replicated#of} has defined. */
  public <C, S> ReplicatedValueRef<C, S> ref(String member, ReplicatedValue<C, S> definition) {
    return ReplicatedInternals.valueRef(ref(member, (Replicated<S>) definition));
  }

  private ReplicatedRef<?> anyRef(String member) {
    return refs.computeIfAbsent(
        member,
        name -> replicated(name).newRef(new SimulatedGroup(simulation, member(name), requests)));
  }

  private ReplicatedClients replicated(String member) {
    return upgraded.getOrDefault(member, ReplicatedClients.required(replicated));
  }

  /**
   * Restarts a member with another definition of its replicated state, as in a rolling upgrade or
   * its rollback. Its later starts use that definition too, and so do {@link #ask}, {@link #read}
   * and {@link #ref} for this member. A handle that you already have keeps its definition.
   *
   * @throws IllegalArgumentException if the definition has another name, or lacks a serializer
   * @throws IllegalStateException if this cluster runs no replicated state
   */
  public void restartWith(String member, Replicated<?> definition) {
    restartWith(member, definition, replicated(member).system());
  }

  /**
   * Like {@link #restartWith(String, Replicated)}, with the serializers of the given actor system.
   * Each release can then have a class loader of its own.
   */
  @InternalApi
  public void restartWith(String member, Replicated<?> definition, ActorSystem<?> system) {
    ReplicatedClients former = replicated(member);
    if (!definition.name().equals(former.definition().name())) {
      throw new IllegalArgumentException(
          "the definition must keep the name '%s', because '%s' would be another group"
              .formatted(former.definition().name(), definition.name()));
    }
    ReplicatedClients next = new ReplicatedClients(definition, system);
    var unused = next.newStateMachine(); // reports a missing serializer before the member is down
    step("give " + member + " another definition, a " + definition.getClass().getName());
    restart(member, next::newStateMachine);
    simulation.workload().describeOthersBy(next.commandsInWords());
    upgraded.put(member, next);
    refs.remove(member);
  }

  /**
   * Lets virtual time pass until a stage is complete, and returns its value. If the stage fails
   * with an unchecked exception, this method throws that exception.
   *
   * @throws AssertionError if the stage is not complete within ten minutes of virtual time
   */
  public <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    await("a stage is complete", Duration.ofMinutes(10), future::isDone);
    try {
      return future.join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
    }
  }

  // --- members

  /**
   * Starts a new process with an empty disk. It is not a member until {@link #changeMembers} adds
   * it.
   *
   * @return the name of the new process
   */
  public String join() {
    SimulatedMember node = simulation.join();
    node.start();
    return node.id().value();
  }

  /** Like {@link #join}, but starts the new process as a witness. */
  public String joinAsWitness() {
    SimulatedMember node = simulation.join(true);
    node.start();
    return node.id().value();
  }

  /**
   * Requests a membership change through a member, and returns at once. The change is carried out
   * only if the group still has the members that {@link #configuration} returns at the time of this
   * call.
   *
   * @param voters the members that should vote after the change
   * @return the operation, which gets its outcome while virtual time passes
   */
  public MembersOperation changeMembers(String through, String... voters) {
    return changeMembers(through, List.of(voters), List.of());
  }

  /**
   * Requests a change of both the voters and the learners. A learner receives the log but does not
   * vote.
   *
   * @throws IllegalArgumentException if these members are not a valid configuration
   */
  public MembersOperation changeMembers(
      String through, List<String> voters, List<String> learners) {
    step("change the voters to " + voters + " and the learners to " + learners);
    return simulation
        .operations()
        .changeMembers(
            member(through),
            simulation.configuration(),
            new Configuration(members(voters), members(learners)),
            CATCH_UP_LIMIT,
            CATCH_UP_LIMIT.plus(TIMEOUT));
  }

  private List<Member> members(List<String> names) {
    return names.stream().map(name -> member(name).member()).toList();
  }

  /** Waits until the requested membership change is committed. */
  public void awaitChanged(MembersOperation change) {
    await(
        "the members change: " + change,
        CATCH_UP_LIMIT,
        () -> change.outcome() instanceof MembershipOutcome.Changed);
  }

  /** Returns the members that the group has agreed on. */
  public Configuration configuration() {
    return simulation.configuration();
  }

  // --- faults

  /** Drops all messages from one member to another. The opposite direction still works. */
  public void cutOneWay(String from, String to) {
    step("cut " + from + "->" + to);
    simulation.network().cutOneWay(member(from).index(), member(to).index());
    simulation.noteWorld("cut " + from + " -> " + to);
  }

  /** Drops all messages between two members, in both directions. */
  public void cut(String one, String other) {
    step("cut between " + one + " and " + other);
    cutLink(one, other);
  }

  private void cutLink(String one, String other) {
    simulation.network().cut(member(one).index(), member(other).index());
    simulation.noteWorld("cut " + one + " - " + other);
  }

  /** Splits the network in two: the given members on one side, and all others on the other. */
  public void partition(String... side) {
    step("partition " + List.of(side) + " from " + others(side));
    for (String name : side) {
      others(side).forEach(other -> cutLink(name, other));
    }
  }

  /** Drops all messages from and to a member. */
  public void isolate(String name) {
    step("isolate " + name);
    others(name).forEach(other -> cutLink(name, other));
  }

  /**
   * Restores all network links that were cut, and removes the rules that delay, drop, duplicate or
   * reorder messages. Each {@link Hold} goes on keeping back its messages until {@link #releaseAll}
   * or {@link #calm} is called.
   */
  public void heal() {
    step("heal");
    simulation.network().healAll();
    simulation.network().rules().clear();
    simulation.noteWorld("heal");
  }

  /**
   * Kills a member's process. The seed decides whether a write in progress reaches the disk.
   *
   * @throws IllegalStateException if the member is already down
   */
  public void crash(String name) {
    step("crash " + name);
    member(name).running();
    member(name).crash();
  }

  /**
   * Kills a member's process, and lets the test decide what happens to a write in progress.
   *
   * @param written whether that write reaches the disk
   */
  public void crash(String name, boolean written) {
    step("crash " + name);
    member(name).running().storage().decideInFlight(written);
    member(name).crash();
  }

  /**
   * Starts a member that is down, from the data on its disk.
   *
   * @throws IllegalStateException if the member is running
   */
  public void start(String name) {
    step("start " + name);
    member(name).start();
  }

  /** Kills a member's process if it is running, and starts it again. */
  public void restart(String name) {
    step("restart " + name);
    member(name).crash();
    member(name).start();
  }

  /**
   * Restarts a member with another state machine, as in a rolling upgrade or its rollback. All
   * later starts of the member use that state machine too.
   *
   * @param newStateMachine creates the state machine, like the supplier that is passed to {@link
   *     RaftTestKit#of}
   * @throws IllegalStateException if the cluster was not created by a {@link RaftTestKit}
   */
  public void restart(String name, Supplier<? extends StateMachine> newStateMachine) {
    simulation.workload().upgrade(member(name).id(), newStateMachine);
    restart(name);
  }

  /**
   * Freezes a member's process until {@link #resume}, like a long pause of a virtual machine. Its
   * clock keeps running.
   */
  public void pause(String name) {
    step("pause " + name);
    member(name).running();
    member(name).pause();
  }

  /** Lets a paused member continue. */
  public void resume(String name) {
    step("resume " + name);
    member(name).resume();
  }

  /**
   * Fires a member's election timer now, so that it tries to get elected even if there is a leader.
   * The other members follow the normal rules: each refuses to vote for one election timeout after
   * it has started or has heard from a leader.
   *
   * @throws IllegalStateException if the member has no election timer, because it is the leader or
   *     does not take part in the group
   */
  public void fireElectionTimer(String name) {
    step("fire the election timer of " + name);
    member(name).running().timers().fireElectionTimer();
    simulation.elapse(Duration.ZERO);
  }

  // --- disks

  /**
   * Appends one empty entry for each given term to the log of a member that is down.
   *
   * @throws IllegalArgumentException if Raft could not produce the resulting log
   */
  public void writeLog(String name, long... terms) {
    for (long term : terms) {
      logs.add(member(name), term, null);
    }
  }

  /**
   * Appends commands of one term to the disk of a member that is down. You can give the same
   * entries to several members.
   *
   * @throws IllegalArgumentException if Raft could not produce the resulting log
   */
  public void writeLog(String name, long term, List<byte[]> commands) {
    for (byte[] command : commands) {
      logs.add(member(name), term, command);
    }
  }

  /**
   * Writes a current term and a vote to the disk of a member that is down.
   *
   * @param vote the member that it has voted for, or null for none
   */
  public void writeTerm(String name, long term, @Nullable String vote) {
    logs.setTerm(member(name), term, vote == null ? null : member(vote).id());
  }

  /**
   * Corrupts the newest entry on the disk of a member that is down. The member detects the damage
   * when it starts, and does not take part in the group from then on.
   *
   * @throws IllegalStateException if the member is running, or has no entry outside a snapshot
   */
  public void damage(String name) {
    step("damage the log of " + name);
    SimulatedMember node = member(name);
    if (node.isRunning() || !node.disk().damageLastEntry()) {
      throw new IllegalStateException(
          name + (node.isRunning() ? " runs" : " has no entry on its disk"));
    }
    node.damaged();
  }

  /**
   * Replaces the disk of a member that is down with an empty one. The member then lacks its votes
   * and the entries that it has acknowledged, so it does not take part in the group from then on.
   *
   * @throws IllegalStateException if the member is running
   */
  public void wipe(String name) {
    step("wipe the disk of " + name);
    member(name).wipe();
  }

  /** Keeps the member's writes from reaching its disk, until {@link #releaseWrites}. */
  public void holdWrites(String name) {
    step("hold the writes of " + name);
    member(name).running().storage().holdWrites();
  }

  /** Lets the member's writes reach its disk again. */
  public void releaseWrites(String name) {
    step("release the writes of " + name);
    member(name).running().storage().releaseWrites();
  }

  /**
   * Blocks the member's state machine until {@link #releaseStateMachine} or the end of its process.
   */
  public void holdStateMachine(String name) {
    step("hold the state machine of " + name);
    member(name).running().hangStateMachine(true);
  }

  /** Lets a blocked state machine continue. */
  public void releaseStateMachine(String name) {
    step("release the state machine of " + name);
    member(name).running().hangStateMachine(false);
  }

  /** Makes the member's disk {@code factor} times slower, until its process ends. */
  public void slowDisk(String name, int factor) {
    step("slow the disk of " + name + " by a factor of " + factor);
    if (factor < 1) {
      throw new IllegalArgumentException("the slowdown factor must be at least 1, not " + factor);
    }
    member(name).running().storage().slowDisk(factor, Long.MAX_VALUE);
  }

  /**
   * Makes the member's next write fail. The seed decides whether the data is stored anyway. From
   * then on the member does not take part in the group until it is {@link #restart restarted}.
   */
  public void failNextWrite(String name) {
    step("fail the next write of " + name);
    member(name).running().storage().failNextWrite();
  }

  /**
   * Makes the member's next write fail, and lets the test decide what happens to the data.
   *
   * @param stored whether the data reaches the disk despite the failure
   */
  public void failNextWrite(String name, boolean stored) {
    member(name).running().storage().decideInFlight(stored);
    failNextWrite(name);
  }

  /**
   * Injects random faults, such as crashes and network cuts, while {@code time} of virtual time
   * passes. The faults follow from the seed, and they have ended when the method returns.
   * Meanwhile, clients propose the commands of {@link RaftTestKit#commands} through any member.
   * Call {@link #checkRecovery} afterwards to check that the group recovers.
   *
   * <p>If {@code time} is at least a minute and the seed is an even number, the run begins with
   * long outages: one member after the other is cut off or paused for 15 s.
   */
  public void faults(Duration time) {
    injectFaults(time, null);
  }

  /**
   * Like {@link #faults(Duration)}, but injects only the given faults, for a regression test.
   *
   * @param steps one fault per line, in the format of a failure report, such as {@code at 4 s for
   *     15 s: isolate leader}. The times are measured from this call
   * @throws IllegalArgumentException if a step is not valid
   */
  public void faults(Duration time, String steps) {
    injectFaults(time, Objects.requireNonNull(steps, "steps"));
  }

  private void injectFaults(Duration time, @Nullable String steps) {
    SplittableRandom random = new SplittableRandom(simulation.random().nextLong());
    FaultPeriod period = new FaultPeriod(choices(), time, simulation::schedule);
    RecordedWorld world = new RecordedWorld(simulation, period);
    new RandomFaults(simulation, random, world, period.start(steps, simulation.seed())).run(time);
  }

  /**
   * Ends all faults. This method calls {@link #heal}, delivers all held messages and stops holding
   * new ones, and starts or resumes all members. It also unblocks the members' disks and state
   * machines, and lets them run at normal speed again.
   */
  public void calm() {
    releaseAll();
    heal();
    new SwarmWorld(simulation).calm();
  }

  /**
   * Ends all faults like {@link #calm}, and then checks that the group recovers. A leader must be
   * elected, a command must be committed, and all members must converge. Each of these steps has a
   * time limit.
   *
   * @throws InvariantViolation if one of these does not happen; the message says which
   */
  public void checkRecovery() {
    step("check the recovery");
    calm();
    new Recovery(simulation).check(() -> {});
  }

  // --- inspection

  /** Returns a human-readable report of the members and of the last events of the run. */
  public String report(String headline) {
    return simulation.fullReport(headline, "");
  }

  /** Returns the name of the leader of the highest term, or null if there is none. */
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

  /** Returns the status of a running member, as it would report it in production. */
  public RaftStatus status(String name) {
    return member(name).status();
  }

  /** Returns the index of the last entry that the member has applied, or 0 before the first. */
  public long appliedIndex(String name) {
    return simulation.invariants().appliedIndex(member(name));
  }

  /**
   * From now on, an error of the application does not fail the test if the exception or one of its
   * causes has this type.
   *
   * @return a view of these exceptions. It has one for each member on which a handler has thrown
   */
  public <E extends Throwable> List<E> expectError(Class<E> type) {
    return simulation.oversights().expect(type);
  }

  /** Makes the last checks of a test that has passed so far. */
  @InternalApi
  public void finish() {
    simulation.oversights().finish(simulation.commands()::finish);
  }

  /**
   * From now on, the test does not fail if this member fails or raises one of its {@link #alarms}.
   */
  public void expectAlarm(String name) {
    simulation.invariants().expectFailure(member(name));
  }

  /**
   * Returns the alarms that the member has raised. An alarm reports a problem that needs an
   * operator.
   */
  public List<String> alarms(String name) {
    return simulation.invariants().alarms(member(name));
  }

  public RaftStatus.Role role(String name) {
    return member(name).kind();
  }

  public long term(String name) {
    return member(name).state().term();
  }

  /** Returns the highest term of any running member, or 0 if none is running. */
  public long highestTerm() {
    return simulation.nodes().stream()
        .filter(SimulatedMember::isRunning)
        .mapToLong(node -> node.state().term())
        .max()
        .orElse(0);
  }
}
