package io.pekkoraft.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.host.SettingsReader;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.client.ReplicatedClients;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.engine.Workload;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.workload.ApplicationState;
import io.pekkoraft.testkit.workload.BytesText;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Builds a simulated {@link Cluster} that runs an application's {@link StateMachine} on virtual
 * time. The members run the production code. Begin with {@link #of} and end with {@link #start}.
 *
 * <pre>{@code
 * RaftTestKit kit = RaftTestKit.of(Counter::new).members(5).commands(random -> new byte[0]);
 * Cluster cluster = kit.seed(17).start();
 * cluster.faults(Duration.ofSeconds(30));
 * cluster.checkRecovery();
 * }</pre>
 *
 * <p>A kit is immutable: each option returns a copy, so many tests can share one kit. The seed
 * determines the whole run. The same seed gives exactly the same run, provided that the state
 * machine and the test use no randomness of their own.
 *
 * <p>The invariants of Raft are checked throughout the run, and the members' results, states and
 * snapshots are compared at equal indexes. A state machine that is not deterministic therefore
 * fails the test. {@link Determinism} checks that property without a cluster.
 */
@StableApi
public final class RaftTestKit {
  /**
   * The settings that the members use by default in a test: a heartbeat every 100 ms, an election
   * timeout of 1 s, and a snapshot after each KiB of log. Snapshots are this frequent so that even
   * short tests take them and send them to lagging members.
   */
  public static final NodeSettings SETTINGS =
      new NodeSettings(
          Duration.ofMillis(100),
          Duration.ofMillis(1000),
          0.1,
          64,
          96 * 1024,
          8,
          1024 * 1024,
          16L * 1024 * 1024,
          1024,
          4096);

  /** The values of {@link #SETTINGS} that differ from the production defaults. */
  private static final String SETTINGS_AS_HOCON =
      "heartbeat-interval = 100 ms, election-timeout = 1 s, max-append-entries = 64,"
          + " max-inflight-appends = 8, max-command-bytes = 1 MiB, retained-log-bytes = 1 KiB,"
          + " snapshot-part-bytes = 4 KiB";

  /** Creates a member's state machine. Null if the members run the test kit's built-in one. */
  private @Nullable Function<String, ? extends StateMachine> newStateMachine;

  private @Nullable ReplicatedClients replicated;
  private int members = 3;
  private long seed = 1;
  private String replay = "";
  private NodeSettings settings = SETTINGS;
  private boolean strict = true;
  private double drift;
  private Map<String, Double> clocks = Map.of();
  private @Nullable Function<? super StateMachine, ?> view;
  private int comparedEvery = 1;
  private @Nullable Function<RandomGenerator, byte[]> commands;
  private Function<byte[], String> words = BytesText::of;

  private RaftTestKit(@Nullable Function<String, ? extends StateMachine> newStateMachine) {
    this.newStateMachine = newStateMachine;
  }

  /**
   * Creates a kit for tests of the Raft protocol itself, with three members and seed 1. The members
   * run a built-in state machine, which accepts any command, such as those of {@link
   * Cluster#commit}.
   */
  public static RaftTestKit protocol() {
    return new RaftTestKit(null);
  }

  /**
   * Creates a kit with three members, seed 1 and clocks without drift.
   *
   * @param newStateMachine called whenever a member starts, including after a crash. It must return
   *     a new instance each time
   */
  public static RaftTestKit of(Supplier<? extends StateMachine> newStateMachine) {
    return new RaftTestKit(member -> newStateMachine.get());
  }

  /**
   * Creates a kit like {@link #of}, for a state machine that has a store of its own; see {@link
   * io.pekkoraft.api.DurableState}.
   *
   * @param newStateMachine receives a member's name, and must open that member's store again. The
   *     previous state machine of that member is no longer used by then
   */
  public static RaftTestKit onDisk(Function<String, ? extends StateMachine> newStateMachine) {
    return new RaftTestKit(newStateMachine);
  }

  /**
   * Creates a kit for a {@link Replicated} state, with three members and seed 1. The serializers
   * are those of the test's {@code application.conf}. Send requests with {@link Cluster#ask},
   * {@link Cluster#read} and {@link Cluster#ref}.
   */
  public static RaftTestKit replicating(Replicated<?> definition) {
    return replicating(ReplicatedClients.of(definition));
  }

  /**
   * Like {@link #replicating(Replicated)}, with the serializers of the given actor system. The
   * members do not run in that system.
   */
  public static RaftTestKit replicating(Replicated<?> definition, ActorSystem<?> system) {
    return replicating(new ReplicatedClients(definition, system));
  }

  private static RaftTestKit replicating(ReplicatedClients clients) {
    var unused = clients.newStateMachine(); // reports a missing serializer before any run
    RaftTestKit kit = of(clients::newStateMachine);
    kit.replicated = clients;
    kit.words = clients.commandsInWords();
    return kit;
  }

  private RaftTestKit copy() {
    RaftTestKit copy = new RaftTestKit(newStateMachine);
    copy.replicated = replicated;
    copy.members = members;
    copy.seed = seed;
    copy.replay = replay;
    copy.settings = settings;
    copy.strict = strict;
    copy.drift = drift;
    copy.clocks = clocks;
    copy.view = view;
    copy.comparedEvery = comparedEvery;
    copy.commands = commands;
    copy.words = words;
    return copy;
  }

  /**
   * Returns a copy in which an error of the application fails the test, which is the default.
   * Errors are an exception from a handler that is no refusal, and a command, query or reply that
   * cannot be serialized. {@link Cluster#expectError} allows an error.
   */
  public RaftTestKit strict() {
    RaftTestKit copy = copy();
    copy.strict = true;
    return copy;
  }

  /** Returns a copy that prints the errors of the application, and lets the test go on. */
  public RaftTestKit lenient() {
    RaftTestKit copy = copy();
    copy.strict = false;
    return copy;
  }

  /**
   * Returns a copy with another number of members, which are named a, b, c and so on.
   *
   * @param count 1 to 9
   */
  public RaftTestKit members(int count) {
    if (count < 1 || count > 9) {
      throw new IllegalArgumentException("a group has 1 to 9 members, not " + count);
    }
    RaftTestKit copy = copy();
    copy.members = count;
    return copy;
  }

  /**
   * Returns a copy with another seed. The seed determines all timeouts, message delays, disk
   * latencies and random faults.
   */
  public RaftTestKit seed(long number) {
    RaftTestKit copy = copy();
    copy.seed = number;
    return copy;
  }

  public long seed() {
    return seed;
  }

  /**
   * Returns a copy whose failure reports show the given command line as the way to repeat the run.
   *
   * @param command the command line that a failure report shows
   */
  public RaftTestKit replayedBy(String command) {
    RaftTestKit copy = copy();
    copy.replay = command;
    return copy;
  }

  /**
   * Returns a copy with other settings for the members, written as HOCON relative to {@code
   * pekko-raft}: {@code "election-timeout = 2 s, snapshots.every-entries = 10"}. All other settings
   * are those of {@link #SETTINGS}.
   *
   * @throws ConfigException if a setting does not exist or has an invalid value; the message names
   *     it
   */
  public RaftTestKit settings(String named) {
    Config known =
        ConfigFactory.parseString(SETTINGS_AS_HOCON)
            .withFallback(ConfigFactory.defaultReference().getConfig("pekko-raft"));
    Config given = ConfigFactory.parseString(named);
    for (Map.Entry<String, ConfigValue> setting : given.entrySet()) {
      if (!known.hasPathOrNull(setting.getKey())) {
        throw new ConfigException.Missing("pekko-raft." + setting.getKey());
      }
    }
    return settings(SettingsReader.protocol(given.withFallback(known)));
  }

  /** Returns a copy whose members use these settings instead of {@link #SETTINGS}. */
  public RaftTestKit settings(NodeSettings nodeSettings) {
    RaftTestKit copy = copy();
    copy.settings = nodeSettings;
    return copy;
  }

  /**
   * Returns a copy in which each member's clock runs fast or slow by a random amount of at most
   * {@code fraction}. If {@code fraction} exceeds the drift bound in the settings, leases guarantee
   * nothing, so the invariants about leases are not checked.
   */
  public RaftTestKit drift(double fraction) {
    if (!(fraction >= 0 && fraction < 0.5)) {
      throw new IllegalArgumentException(
          "a drift must be at least 0 and below 0.5, not " + fraction);
    }
    RaftTestKit copy = copy();
    copy.drift = fraction;
    return copy;
  }

  /**
   * Returns a copy in which one member's clock runs at a fixed rate.
   *
   * @param rate the clock's seconds per second of virtual time: 1.1 is fast, and 0.9 is slow
   */
  public RaftTestKit clock(String member, double rate) {
    if (!(rate > 0.5 && rate < 1.5)) {
      throw new IllegalArgumentException("a clock's rate is between 0.5 and 1.5, not " + rate);
    }
    RaftTestKit copy = copy();
    Map<String, Double> rates = new LinkedHashMap<>(clocks);
    rates.put(member, rate);
    copy.clocks = rates;
    return copy;
  }

  /**
   * Returns a copy with a generator for the commands that simulated clients propose during {@link
   * Cluster#faults} and {@link Cluster#checkRecovery}. Without a generator, those methods propose
   * none of the application's commands.
   *
   * @param newCommand returns the bytes of a command. It must take all randomness from the given
   *     generator
   */
  public RaftTestKit commands(Function<RandomGenerator, byte[]> newCommand) {
    RaftTestKit copy = copy();
    copy.commands = newCommand;
    return copy;
  }

  /**
   * Returns a copy with a function that describes commands in the trace of a failed run. By
   * default, a command of a {@link Replicated} state is shown by its {@code toString}. Any other
   * command is shown as text if it is text, and otherwise in hexadecimal. A long command is
   * truncated and shown with its length and a hash.
   */
  public RaftTestKit commandsInWords(Function<byte[], String> inWords) {
    RaftTestKit copy = copy();
    copy.words = inWords;
    return copy;
  }

  /**
   * Returns a copy that compares the members' states by a view, which is a value computed from the
   * state, instead of by their snapshot bytes. Use it if equal states can have different snapshots,
   * for example because of the order of a hash map.
   *
   * @param ofState returns a view that has value-based {@code equals} and {@code hashCode} and does
   *     not change later
   */
  public <S extends StateMachine> RaftTestKit comparedBy(Class<S> type, Function<S, ?> ofState) {
    RaftTestKit copy = copy();
    copy.view = machine -> ofState.apply(type.cast(machine));
    return copy;
  }

  /**
   * Like {@link #comparedBy}, for a {@link Replicated} state. For example, if the state is a record
   * that holds a {@code HashSet}, pass {@code state -> state} to compare the states with {@code
   * equals}.
   *
   * @param type the class of the state
   * @throws IllegalStateException if this kit runs no replicated state
   */
  public <S> RaftTestKit stateComparedBy(Class<S> type, Function<S, ?> ofState) {
    var unused = ReplicatedClients.required(replicated);
    return comparedBy(
        StateMachine.class,
        machine -> ofState.apply(type.cast(ReplicatedInternals.copyOfState(machine))));
  }

  /**
   * Like {@link #commands}, for a {@link Replicated} state: the function returns the application's
   * command objects instead of bytes.
   *
   * @throws IllegalStateException if this kit runs no replicated state
   */
  public RaftTestKit randomCommands(Function<RandomGenerator, ?> newCommand) {
    ReplicatedClients clients = ReplicatedClients.required(replicated);
    return commands(
        newCommand.andThen(
            ReplicatedInternals.commandWriter(clients.definition(), clients.system())));
  }

  /**
   * Returns a copy that compares the members' states only after every {@code entries} log entries.
   * A comparison normally needs a snapshot, so use this option if comparing after each entry takes
   * too long. Results are still compared at every entry.
   */
  public RaftTestKit comparedEvery(int entries) {
    if (entries < 1) {
      throw new IllegalArgumentException(
          "the number of entries must be at least 1, not " + entries);
    }
    RaftTestKit copy = copy();
    copy.comparedEvery = entries;
    return copy;
  }

  /** Creates the group and starts all its members. No leader has been elected yet. */
  public Cluster start() {
    String how = replay.isEmpty() ? "RaftTestKit seed " + seed : replay;
    double worst = drift;
    for (double rate : clocks.values()) {
      worst = Math.max(worst, Math.abs(rate - 1));
    }
    Simulator simulation = CheckedSimulator.of(members, settings, worst, seed, how);
    if (worst > drift) {
      // The simulator drew random clock rates that deviate by up to `worst`. Scale them down,
      // because only the clocks set with clock() may deviate by more than `drift`.
      for (SimulatedMember node : simulation.nodes()) {
        node.clock().runAt(1 + (node.clock().rate() - 1) * drift / worst, 0);
      }
    }
    Cluster cluster = Cluster.through(simulation);
    clocks.forEach((member, rate) -> cluster.member(member).clock().runAt(rate, 0));
    installState(cluster);
    simulation.nodes().forEach(SimulatedMember::start);
    return cluster;
  }

  /**
   * Gives this kit's state machine and command generator to a cluster whose members have not
   * started yet.
   */
  @InternalApi
  public void installState(Cluster cluster) {
    cluster.simulator().oversights().begin(strict);
    cluster.replicate(replicated);
    Workload workload = cluster.simulator().workload();
    Function<String, ? extends StateMachine> own = newStateMachine;
    if (own != null) {
      workload.runApplicationOf(
          id -> new ApplicationState(own.apply(id.value()), view, comparedEvery));
    }
    workload.describeBy(words);
    if (commands != null) {
      workload.generateCommandsWith(commands);
    }
  }

  /** Returns the replicated state of this kit, or null if it runs another kind of state machine. */
  @InternalApi
  public @Nullable Replicated<?> definition() {
    return replicated == null ? null : replicated.definition();
  }
}
