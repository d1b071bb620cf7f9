package io.pekkoraft.testkit.fullstack;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.Orders;
import io.pekkoraft.testkit.engine.SimulatedClock;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import io.pekkoraft.testkit.fullstack.process.MissedMessages;
import io.pekkoraft.testkit.fullstack.process.ProcessErrors;
import io.pekkoraft.testkit.fullstack.process.SingletonHosts;
import io.pekkoraft.testkit.search.Choices;
import io.pekkoraft.testkit.search.OrderDelivery;
import io.pekkoraft.testkit.search.Story;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.annotation.InternalApi;

/**
 * The simulated processes of an application, as created by {@link ApplicationTestKit}. They are
 * named a, b, c and so on, and each has an actor system on a machine of its own. Actors,
 * serialization and logs are real. The test controls the network, the disks, the clocks and the
 * processes.
 *
 * <pre>{@code
 * try (ApplicationCluster shop = ApplicationTestKit.of(this::main).seed(7).start()) {
 *   shop.isolate("a");
 *   shop.elapse(Duration.ofSeconds(5));
 * }
 * }</pre>
 *
 * <p>Virtual time passes only inside the methods that wait, such as {@link #elapse}. Use a cluster
 * from one thread only.
 */
@StableApi
public final class ApplicationCluster implements AutoCloseable {
  private static final String SYSTEM = "application";
  private static final String DATA = "/data";
  private static final int MOST_ORDERS = 200;

  /** How long a search waits for a proxy. That is enough for the first start of a singleton. */
  private static final Duration PROXY_LIMIT = Duration.ofSeconds(5);

  /** How long a test waits for an instance. That is enough for a predecessor that does not stop. */
  private static final Duration INSTANCE_LIMIT = Duration.ofMinutes(2);

  private final VirtualWorld world;
  private final Config config;
  private final ActorSystemSetup setup;
  private final Function<String, ? extends Behavior<?>> guardian;
  private final Consumer<ActorSystem<?>> started;
  private final List<Machine> machines = new ArrayList<>();

  /**
   * The configuration of each process. Restarts reuse the same object, because the {@link
   * VirtualWorld} caches resolved configurations by object identity.
   */
  private final Map<String, Config> configs = new HashMap<>();

  private final Map<String, Config> own = new HashMap<>();

  private final SplittableRandom random;
  private final Choices choices;
  private final LastChecks lastChecks;

  ApplicationCluster(
      VirtualWorld world,
      int size,
      double drift,
      Config config,
      ActorSystemSetup setup,
      Function<String, ? extends Behavior<?>> guardian,
      Consumer<ActorSystem<?>> started) {
    this.world = world;
    this.config = config;
    this.lastChecks = new LastChecks(world);
    this.setup = setup.and(lastChecks.states());
    this.guardian = guardian;
    this.started = started;
    this.choices = new Choices(world.story(), world.oversights(), this::names);
    this.random = new SplittableRandom(world.seed()).split();
    for (int i = 0; i < size; i++) {
      Machine machine = world.add(String.valueOf((char) ('a' + i)), SYSTEM);
      if (drift > 0) {
        machine.setClockRate(1 + random.nextDouble(-drift, drift));
      }
      machines.add(machine);
    }
  }

  /**
   * Sets configuration for one process, which takes effect at its next start. The new values
   * override the common configuration, and replace any that were set for this process before. Use
   * this method to test a rolling change of a setting.
   *
   * @param hocon the configuration, in the syntax of a configuration file
   */
  public void configure(String name, String hocon) {
    own.put(machine(name).name(), ConfigFactory.parseString(hocon));
    configs.remove(name);
  }

  private Config config(Machine of) {
    List<Map<String, Object>> members =
        machines.stream()
            .map(machine ->
                Map.<String, Object>of(
                    "id",
                    machine.name(),
                    "host",
                    machine.address().host().get(),
                    "port",
                    machine.address().port().get()))
            .toList();
    Config first = own.getOrDefault(of.name(), ConfigFactory.empty());
    String listed = "pekko-raft.node.members";
    Config all =
        first
            .withFallback(config)
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of(
                        "pekko-raft.node.id",
                        of.name(),
                        "pekko-raft.node.data-dir",
                        DATA,
                        "pekko-raft.persistence.journal.segment-size",
                        "64 KiB",
                        "pekko-raft.persistence.journal.free-space-reserve",
                        0,
                        "pekko.log-dead-letters",
                        "off",
                        "pekko.log-dead-letters-during-shutdown",
                        "off")));
    all = unlessTestSets(first, "pekko-raft.node.auto-init", true).withFallback(all);
    return first.hasPath(listed)
        ? all
        : unlessTestSets(first, "pekko-raft.node.join", false)
            .withFallback(all.withValue(listed, ConfigValueFactory.fromIterable(members)));
  }

  /**
   * Returns a setting that overrides production's files, also those that the test includes. The
   * result is empty if the test's own text has the setting.
   */
  private Config unlessTestSets(Config ofProcess, String path, boolean value) {
    return isInText(ofProcess, path) || isInText(config, path)
        ? ConfigFactory.empty()
        : ConfigFactory.parseMap(Map.of(path, value));
  }

  private static boolean isInText(Config parsed, String path) {
    try {
      return parsed.hasPath(path) && parsed.getValue(path).origin().url() == null;
    } catch (ConfigException.NotResolved fromVariable) {
      return false;
    }
  }

  // --- access to processes

  /** Returns the underlying machines, network and virtual time. */
  public VirtualWorld world() {
    return world;
  }

  @InternalApi
  public Choices choices() {
    return choices;
  }

  /** Records a step of the test, so that a failure report can list it. */
  private void step(String text) {
    world.story().step(text);
  }

  public List<String> names() {
    return machines.stream().map(Machine::name).toList();
  }

  /** Returns the names of all processes except the given ones. */
  public List<String> others(String... names) {
    return names().stream().filter(name -> !List.of(names).contains(name)).toList();
  }

  public Machine machine(String name) {
    return world.machine(name);
  }

  /** Returns true from the start of a process until its end, even while it is paused. */
  public boolean isRunning(String name) {
    return machine(name).isRunning();
  }

  /**
   * Returns the actor system of a running process. You can send messages to its actors directly,
   * but calls that start an actor, a group or a singleton must run inside {@link #on}.
   *
   * @throws IllegalStateException if the process is not running
   */
  public ActorSystem<?> system(String name) {
    return machine(name).system();
  }

  /**
   * Runs code inside a process, as if the process had called it.
   *
   * @return the result of the code
   * @throws IllegalStateException if the process is not running or is paused
   */
  public <T> T on(String name, Function<ActorSystem<?>, T> code) {
    Machine machine = machine(name);
    ActorSystem<?> system = machine.system();
    List<T> result = new ArrayList<>(1);
    network().missed().testActs();
    machine.run(() -> result.add(code.apply(system)));
    if (result.isEmpty()) {
      throw new IllegalStateException(name + " is paused, or has lost power");
    }
    return result.get(0);
  }

  // --- process lifecycle

  /** Starts a process from the data on its disk. Does nothing if it is already running. */
  public void start(String name) {
    step("start " + name);
    boot(name);
  }

  /** Starts a process like {@link #start}, but does not record that as a step of the test. */
  void boot(String name) {
    Machine machine = machine(name);
    if (!machine.isRunning()) {
      ActorSystem<?> system =
          machine.start(
              ProcessErrors.watched(guardian.apply(name)),
              configs.computeIfAbsent(name, first -> config(machine)),
              setup);
      machine.run(() -> started.accept(system));
    }
  }

  /** Kills a process without warning, like {@code kill -9}. */
  public void crash(String name) {
    step("crash " + name);
    machine(name).kill();
  }

  /** Cuts the power of a machine. Data that was not flushed to its disk may be lost. */
  public void losePower(String name) {
    step("cut the power of " + name);
    machine(name).losePower();
  }

  /**
   * Terminates the actor system gracefully, with Pekko's coordinated shutdown.
   *
   * @throws AssertionError if it does not terminate within a minute of virtual time
   */
  public void terminate(String name) {
    step("terminate " + name);
    machine(name).terminate();
  }

  /** Freezes a process until {@link #resume}, like SIGSTOP. Its clock keeps running. */
  public void pause(String name) {
    step("pause " + name);
    machine(name).pause();
  }

  public void resume(String name) {
    step("resume " + name);
    machine(name).resume();
  }

  /**
   * Kills all processes, like {@link #crash}.
   *
   * @throws AssertionError if the last checks fail. This method makes them unless a JUnit extension
   *     does
   */
  @Override
  public void close() {
    try {
      lastChecks.beforeClose();
    } finally {
      machines.forEach(Machine::kill);
    }
  }

  // --- singletons

  /**
   * Returns the process that runs a singleton. If none does, or the instance or its process is
   * paused, this method lets virtual time pass until an instance runs. So do not call it in the
   * condition of {@link #always}.
   *
   * @throws AssertionError if no instance runs within two minutes of virtual time
   */
  public String hostOf(String singleton) {
    return awaitInstance(singleton, "an instance", Long.MIN_VALUE).process();
  }

  /**
   * Moves a singleton in an orderly way, as the shutdown of its {@linkplain #hostOf host} would,
   * but that process keeps running. The instance gets its stop message, and virtual time passes
   * until the next instance has started.
   *
   * @return the new host. That is the old one only if no other process has taken the singleton a
   *     second after the instance has stopped
   * @throws AssertionError if no new instance runs within two minutes of virtual time
   */
  public String handOver(String singleton) {
    SingletonHosts.Instance old = awaitInstance(singleton, "an instance", Long.MIN_VALUE);
    step("hand over " + singleton);
    old.handOver().run();
    return awaitInstance(singleton, "the next instance", old.token()).process();
  }

  private SingletonHosts.Instance awaitInstance(String singleton, String which, long olderToken) {
    SingletonHosts hosts = world.singletons();
    Supplier<Optional<SingletonHosts.Instance>> wanted =
        () -> hosts.instanceOf(singleton).filter(instance -> instance.token() > olderToken);
    Optional<SingletonHosts.Instance> found = wanted.get();
    if (found.isEmpty()) {
      choices.checkTime();
      var unused = world.await(() -> wanted.get().isPresent(), INSTANCE_LIMIT);
      found = wanted.get();
      elapse(Duration.ZERO); // the instance runs its setup
    }
    return found.orElseThrow(() ->
        world.failure(
            Story.waitedInVain(which + " of " + singleton, INSTANCE_LIMIT)
                + " The application's singletons are "
                + hosts.names()
                + "."));
  }

  // --- the network

  /** Drops all messages from one process to another. The opposite direction still works. */
  public void cutOneWay(String from, String to) {
    step("cut " + from + "->" + to);
    world.network().cut(from, to);
  }

  /** Drops all messages between two processes, in both directions. */
  public void cut(String one, String other) {
    step("cut between " + one + " and " + other);
    cutLink(one, other);
  }

  private void cutLink(String one, String other) {
    network().cut(one, other);
    network().cut(other, one);
  }

  /** Drops all messages from and to a process. */
  public void isolate(String name) {
    step("isolate " + name);
    others(name).forEach(other -> cutLink(name, other));
  }

  /** Splits the network in two: the given processes on one side, and all others on the other. */
  public void partition(String... side) {
    step("partition " + List.of(side) + " from " + others(side));
    for (String one : side) {
      others(side).forEach(other -> cutLink(one, other));
    }
  }

  /**
   * Ends all cuts, and all delays set with {@link #delay}. Messages that {@link #hold} has kept
   * back still wait until they are released or {@link #calm} is called.
   */
  public void heal() {
    step("heal");
    world.network().healAll();
  }

  /**
   * Ends all faults. This method heals the network, stops holding messages and delivers the held
   * ones, ends the faults of the disks, and starts or resumes all processes.
   */
  public void calm() {
    step("end all faults");
    network().calm();
    network().holdNothing();
    network().releaseAll();
    for (Machine machine : machines) {
      machine.disk().heal();
      machine.hangNoMore();
      machine.resume();
      boot(machine.name());
    }
  }

  /** Delays messages of this class and its subclasses by the additional time {@code more}. */
  public void delay(Class<?> kind, Duration more) {
    step("delay " + kind.getSimpleName() + " by " + Story.seconds(more.toNanos()));
    world.network().delay(carries(kind), more);
  }

  /**
   * Keeps back messages of this class, until {@link Network#holdNothing} is called. They wait in
   * {@link Network#held} until they are released. The classes of earlier calls stay held. The kit
   * also holds a message to a singleton that runs in the sender's own process.
   */
  public void hold(Class<?> kind) {
    world.network().missed().lookFor(kind);
    world.network().holdAlso(kind.getSimpleName(), carries(kind));
  }

  /**
   * Prepares to run the test once for each order in which the {@link #hold held} messages can be
   * delivered; see {@link Orders}. The summary names the messages of the held class that could not
   * be held, such as those between two actors of one process.
   */
  public Orders inEveryOrder() {
    return new Orders(
        new OrderDelivery(
            choices, network()::inOrder, this::elapseGap, network()::endSearch, MOST_ORDERS));
  }

  /** A proxy learns of its singleton some time after the start, and a search awaits that. */
  private void elapseGap() {
    elapse(OrderDelivery.GAP);
    MissedMessages missed = network().missed();
    if (missed.isAnyInProxy()) {
      var unused = world.await(() -> !missed.isAnyInProxy(), PROXY_LIMIT);
      missed.forgetProxies();
    }
  }

  private static Predicate<Flight> carries(Class<?> kind) {
    return flight -> kind.isInstance(flight.message()) || kind.isInstance(flight.content());
  }

  public Network network() {
    return world.network();
  }

  // --- time and checks

  /**
   * Lets virtual time pass.
   *
   * @throws AssertionError if an invariant is violated or the simulation detects another problem
   */
  public void elapse(Duration duration) {
    choices.checkTime();
    world.elapse(duration);
  }

  /**
   * Simulates slow code inside a process, such as a message handler. The calling code takes this
   * much virtual time, as with {@code Thread.sleep}, while everything else continues. If a second
   * call begins while the first is still waiting, the first does not return until the second has
   * returned.
   *
   * @throws IllegalStateException if the calling code does not run inside a process
   */
  public void work(Duration duration) {
    MachineBoot.current().takeTime(duration.toNanos());
  }

  /** Returns the virtual time since the start. */
  public Duration now() {
    return Duration.ofNanos(world.nowNanos());
  }

  /**
   * Returns the true time of day, which begins with the year 2026 in UTC. {@code PekkoRaft.clock()}
   * shows it in each process, unless the test has called {@link #skew}.
   */
  public Instant timeOfDay() {
    return SimulatedClock.timeOfDay(world.nowNanos());
  }

  /**
   * Sets by how much a machine's time of day is ahead of {@link #timeOfDay}, or behind it if {@code
   * error} is negative. That lasts until the next call, also through restarts and {@link #calm}.
   * Timeouts and Pekko's timers do not depend on the time of day.
   */
  public void skew(String name, Duration error) {
    step("skew the clock of " + name + " by " + Story.seconds(error.toNanos()));
    machine(name).setTimeOfDayError(error);
  }

  /**
   * Lets virtual time pass until the condition is true.
   *
   * @param what a description of the condition, for the failure report
   * @param condition evaluated after every step of the simulation. It must have no side effects
   * @throws AssertionError if the condition is not true within {@code limit}
   */
  public void await(String what, Duration limit, BooleanSupplier condition) {
    choices.checkTime();
    if (!world.await(condition, limit)) {
      throw world.failure(Story.waitedInVain(what, limit));
    }
  }

  /**
   * Lets virtual time pass until a stage is complete, such as the result of an ask or a stage that
   * is derived from it. The test fails if a thread outside the simulation completes the stage.
   *
   * @param what a description of the stage, for the failure report
   * @return the value of the stage
   * @throws java.util.concurrent.CompletionException if the stage failed
   * @throws AssertionError if the stage is not complete within {@code limit}
   */
  public <T> T await(String what, Duration limit, CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    if (!future.isDone() && !world.story().hasJustRequested()) {
      world.story().request(() -> "await " + what, future);
    }
    world.time().watch(future);
    await(what, limit, future::isDone);
    return future.join();
  }

  /**
   * Checks the invariants now.
   *
   * @throws AssertionError if an invariant is violated or the simulation has detected another
   *     problem
   */
  public void check() {
    world.checkNow();
  }

  /**
   * From now on, an error of the application does not fail the test if the exception or one of its
   * causes has this type.
   *
   * @return a view of these exceptions. It has one for each member on which a handler has thrown
   */
  public <E extends Throwable> List<E> expectError(Class<E> type) {
    return world.oversights().expect(type);
  }

  /** Makes the last checks of a test that has passed so far. */
  @InternalApi
  public void finish() {
    lastChecks.run();
  }

  /**
   * Returns a report with the headline {@code what}, the last events, and instructions for
   * repeating the run.
   */
  public String report(String what) {
    return world.report(what);
  }

  /**
   * Adds an invariant, which must be true after every later step of the simulation. In one step, an
   * actor handles a message, a timer fires, or a message arrives at a machine.
   *
   * @param condition must be quick and have no side effects
   */
  public void always(String invariant, BooleanSupplier condition) {
    world.always(invariant, condition);
  }

  /**
   * Injects random faults while {@code duration} of virtual time passes: cuts, partitions, pauses,
   * crashes, power losses, {@linkplain #handOver handovers} of singletons, and lost and late
   * messages. The seed determines the faults. When the method returns, all faults have ended and
   * all processes are running.
   *
   * <p>If the duration is at least a minute and the seed is an even number, the faults begin with
   * long outages: one process after the other is cut off or paused for 15 s.
   *
   * @return how often each kind of fault occurred
   */
  public Map<String, Integer> faults(Duration duration) {
    return new ApplicationFaults(this, random.split(), duration).run(null);
  }

  /**
   * Like {@link #faults(Duration)}, but injects only the given faults, for a regression test.
   *
   * @param steps one fault on each line, as a failure report prints them, such as {@code at 4 s for
   *     15 s: isolate leader}. The times count from this call
   * @throws IllegalArgumentException if a step is not valid
   */
  public Map<String, Integer> faults(Duration duration, String steps) {
    return new ApplicationFaults(this, random.split(), duration)
        .run(Objects.requireNonNull(steps, "steps"));
  }
}
