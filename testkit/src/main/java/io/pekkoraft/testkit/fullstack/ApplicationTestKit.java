package io.pekkoraft.testkit.fullstack;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.replicated.StrictStates;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Builds an {@link ApplicationCluster}, which runs several processes of an application on virtual
 * time. Each process is a real actor system, in which the application starts its singletons, leases
 * and groups with the same calls as in production. Begin with {@link #of} and end with {@link
 * #start}.
 *
 * <pre>{@code
 * ApplicationTestKit kit =
 *     ApplicationTestKit.of(process -> PekkoRaft.get(process).start("counter", new Counter()))
 *         .config("include classpath(\"pekko-raft-application.conf\")");
 * try (ApplicationCluster cluster = kit.seed(7).start()) {
 *   cluster.faults(Duration.ofSeconds(30));
 * }
 * }</pre>
 *
 * <p>A kit is immutable: each method that sets an option returns a copy, so many tests can share
 * one kit. The seed determines the whole run. The same seed gives exactly the same run, provided
 * that the application uses no randomness of its own and starts no threads.
 */
@StableApi
public final class ApplicationTestKit {
  private final Function<String, ? extends Behavior<?>> guardian;
  private final Consumer<ActorSystem<?>> started;
  private int size = 3;
  private long seed = 1;
  private String replay = "";
  private boolean strict = true;
  private double drift;
  private Config config = ConfigFactory.empty();
  private Map<String, String> configs = Map.of();
  private ActorSystemSetup setup = ActorSystemSetup.empty();
  private boolean checksStates = true;

  private ApplicationTestKit(
      Function<String, ? extends Behavior<?>> guardian, Consumer<ActorSystem<?>> started) {
    this.guardian = guardian;
    this.started = started;
  }

  /**
   * Creates a kit with three processes named a, b and c, seed 1 and clocks without drift.
   *
   * @param main the startup code of a process, which runs at every start, after the actor system
   *     has been created
   */
  public static ApplicationTestKit of(Consumer<ActorSystem<?>> main) {
    return new ApplicationTestKit(name -> Behaviors.empty(), main);
  }

  /**
   * Creates a kit like {@link #of}, for an application whose guardian actor starts everything.
   *
   * @param guardian returns the guardian for the process with the given name. It is called at every
   *     start
   */
  public static ApplicationTestKit ofGuardian(Function<String, ? extends Behavior<?>> guardian) {
    return new ApplicationTestKit(guardian, system -> {});
  }

  private ApplicationTestKit copy() {
    ApplicationTestKit copy = new ApplicationTestKit(guardian, started);
    copy.size = size;
    copy.seed = seed;
    copy.replay = replay;
    copy.strict = strict;
    copy.drift = drift;
    copy.config = config;
    copy.configs = configs;
    copy.setup = setup;
    copy.checksStates = checksStates;
    return copy;
  }

  /**
   * Returns a copy in which an error of the application fails the test, which is the default.
   * Errors are an exception that stops an actor or escapes a handler, a value that cannot be
   * serialized, a command that is not deterministic, and a message that goes around the network.
   * {@link ApplicationCluster#expectError} allows an error.
   */
  public ApplicationTestKit strict() {
    ApplicationTestKit copy = copy();
    copy.strict = true;
    return copy;
  }

  /** Returns a copy that prints the errors of the application, and lets the test go on. */
  public ApplicationTestKit lenient() {
    ApplicationTestKit copy = copy();
    copy.strict = false;
    return copy;
  }

  /**
   * Returns a copy with another number of processes, which are named a, b, c and so on.
   *
   * @param count the number of processes, from 1 to 9
   */
  public ApplicationTestKit processes(int count) {
    if (count < 1 || count > 9) {
      throw new IllegalArgumentException("the number of processes must be 1 to 9, not " + count);
    }
    ApplicationTestKit copy = copy();
    copy.size = count;
    return copy;
  }

  /**
   * Returns a copy with another seed. The seed determines all timeouts, message delays, random
   * faults and the order in which mailboxes run.
   */
  public ApplicationTestKit seed(long number) {
    ApplicationTestKit copy = copy();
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
  public ApplicationTestKit replayedBy(String command) {
    ApplicationTestKit copy = copy();
    copy.replay = command;
    return copy;
  }

  /**
   * Returns a copy in which each machine's clock runs fast or slow by a random amount of at most
   * {@code fraction}.
   */
  public ApplicationTestKit drift(double fraction) {
    if (!(fraction >= 0 && fraction < 0.5)) {
      throw new IllegalArgumentException(
          "a drift must be at least 0 and below 0.5, not " + fraction);
    }
    ApplicationTestKit copy = copy();
    copy.drift = fraction;
    return copy;
  }

  /**
   * Returns a copy with additional configuration for all actor systems, which overrides the usual
   * {@code application.conf}. The kit itself sets the node id, the data directory and the members
   * under {@code pekko-raft.node}. Groups form without {@code raft init}, unless this text itself
   * sets {@code join} or {@code auto-init}.
   *
   * @param hocon the configuration, in the syntax of a configuration file
   */
  public ApplicationTestKit config(String hocon) {
    ApplicationTestKit copy = copy();
    copy.config = ConfigFactory.parseString(hocon).withFallback(config);
    return copy;
  }

  /**
   * Returns a copy with additional configuration for one process, which overrides the common
   * configuration. Repeated calls for one process are merged, and later values take precedence. To
   * change the values during a test, use {@link ApplicationCluster#configure}.
   *
   * @param name the name of the process
   * @param hocon the configuration, in the syntax of a configuration file
   */
  public ApplicationTestKit config(String name, String hocon) {
    ApplicationTestKit copy = copy();
    copy.configs = new HashMap<>(configs);
    copy.configs.merge(name, hocon, (before, more) -> before + "\n" + more);
    return copy;
  }

  /** Returns a copy whose actor systems are created with this additional setup. */
  public ApplicationTestKit setup(ActorSystemSetup more) {
    ApplicationTestKit copy = copy();
    copy.setup = more;
    return copy;
  }

  /**
   * Returns a copy that tolerates lossy serialization of a replicated state. By default, a test
   * fails if the state differs after it was serialized and deserialized. With this option, the
   * members keep their logs instead of writing snapshots, and say so in their status, as in
   * production.
   */
  public ApplicationTestKit toleratingLossyStates() {
    ApplicationTestKit copy = copy();
    copy.checksStates = false;
    return copy;
  }

  /** Creates the machines and starts a process on each. */
  public ApplicationCluster start() {
    VirtualWorld world =
        VirtualWorld.of(seed, replay.isEmpty() ? "ApplicationTestKit seed " + seed : replay);
    world.oversights().begin(strict);
    ActorSystemSetup all = checksStates ? setup.and(new StrictStates(world::problem)) : setup;
    ApplicationCluster cluster =
        new ApplicationCluster(world, size, drift, config, all, guardian, started);
    configs.forEach(cluster::configure);
    cluster.names().forEach(cluster::boot);
    return cluster;
  }
}
