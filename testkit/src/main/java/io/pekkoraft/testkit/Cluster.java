package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.TypedStateMachine;
import io.pekkoraft.log.NodeId;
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
import io.pekkoraft.testkit.engine.Pictures;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.SwarmSetup;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.purity.HandlerPurity;
import io.pekkoraft.testkit.search.Story;
import io.pekkoraft.testkit.workload.ApplicationState;
import io.pekkoraft.testkit.workload.SimulatedState;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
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
public final class Cluster extends ClusterMembers {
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

  private final Requests requests = new Requests(this);
  private final Map<String, ReplicatedRef<?>> refs = new HashMap<>();
  private @Nullable ReplicatedClients replicated;

  /** The definitions of the members that were restarted with one of their own. */
  private final Map<String, ReplicatedClients> upgraded = new HashMap<>();

  @InternalApi
  public Cluster(Simulator simulation) {
    super(simulation);
    simulation.onUse(requests::takeOver);
    Pictures.made(() -> Picture.of(simulation));
  }

  /** Creates a group whose messages are serialized. No member is started. */
  static Cluster through(Simulator simulation) {
    Cluster cluster = new Cluster(simulation);
    simulation.network().setWire(SwarmSetup.codec());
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

  @InternalApi
  public Simulator simulator() {
    return simulation;
  }

  @Override
  Requests requests() {
    return requests;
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
   * when the member crashes: while the member is down, requests end at their timeouts. It takes no
   * backups, and has no flight record.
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
    if (clients != null) {
      HandlerPurity.check(clients.definition(), simulation.oversights());
    }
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
   *     definition that the member runs. The handle has the versions that the member runs
   * @throws IllegalStateException if the member runs another definition, or none
   */
  @SuppressWarnings("unchecked") // both definitions have the same class
  public <S> ReplicatedRef<S> ref(String member, Replicated<S> definition) {
    Replicated<?> running = ReplicatedInternals.declared(replicated(member).definition());
    if (running.getClass() != ReplicatedInternals.declared(definition).getClass()
        || !running.name().equals(definition.name())) {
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
   * and {@link #ref} for this member. A handle that you already have keeps its definition. {@link
   * Replicated#upToVersion} gives the definition of an earlier release.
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
    // This also reports a missing serializer before the member is down.
    int version = next.newStateMachine().newestVersion();
    HandlerPurity.check(definition, simulation.oversights());
    step(
        "give %s another definition, up to version %d of %s"
            .formatted(
                member, version, ReplicatedInternals.declared(definition).getClass().getName()));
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
}
