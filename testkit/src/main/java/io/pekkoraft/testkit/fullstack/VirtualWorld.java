package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.Picture;
import io.pekkoraft.testkit.engine.Pictures;
import io.pekkoraft.testkit.fullstack.process.Injection;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import io.pekkoraft.testkit.fullstack.process.SingletonHosts;
import io.pekkoraft.testkit.fullstack.process.UserRequests;
import io.pekkoraft.testkit.fullstack.process.VirtualConfigurations;
import io.pekkoraft.testkit.fullstack.process.VirtualTime;
import io.pekkoraft.testkit.fullstack.process.WithoutManifests;
import io.pekkoraft.testkit.fullstack.recording.WorldListener;
import io.pekkoraft.testkit.fullstack.recording.WorldRecorder;
import io.pekkoraft.testkit.fullstack.recording.WorldTrace;
import io.pekkoraft.testkit.fullstack.storage.DurableLog;
import io.pekkoraft.testkit.search.Oversights;
import io.pekkoraft.testkit.search.Story;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.actor.Address;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A set of simulated machines with a network. Time is virtual, and passes only while the test
 * waits. Everything runs on the test's thread, and the same seed gives the same run. Use a world
 * from one thread only.
 *
 * <pre>{@code
 * VirtualWorld world = VirtualWorld.of(7);
 * world.add("a").start(guardian, ConfigFactory.empty());
 * world.elapse(Duration.ofMinutes(1));
 * }</pre>
 */
@StableApi
public final class VirtualWorld {
  /** An idle application takes some 250 steps a second, and its picture has to reach the fault. */
  private static final int PICTURE_STEPS = Integer.getInteger("raft.picture.steps", 100_000);

  private final long seed;
  private final String replay;
  private final SplittableRandom random;
  private final VirtualTime time;
  private final Network network;
  private final Map<String, Machine> machines = new LinkedHashMap<>();
  private final Map<Address, Machine> addresses = new LinkedHashMap<>();
  private final VirtualConfigurations configurations = new VirtualConfigurations();
  private final ClassLoader classLoader = WithoutManifests.ofThread();
  private final WorldTrace trace = new WorldTrace();
  private final Story story = new Story(this::nowNanos);
  private final UserRequests requests = new UserRequests(story);
  private final Oversights oversights = new Oversights(story, this::errorOfApplication);
  private final List<Runnable> checks = new ArrayList<>();
  private final List<AssertionError> problems = new ArrayList<>();
  private final SingletonHosts singletons = new SingletonHosts();
  private boolean hasThrown;
  private WorldListener listener = WorldListener.NONE;
  private Function<Machine, @Nullable DurableLog> disks = machine -> null;

  private VirtualWorld(long seed, String replay) {
    install();
    this.seed = seed;
    this.replay = replay;
    this.random = new SplittableRandom(seed);
    this.time = new VirtualTime(random.split());
    this.network = new Network(this, time, random.split());
    time.stopWhen(this::isWrong);
    Pictures.made(this::picture);
  }

  /**
   * Prepares this JVM to simulate Pekko's {@code ask}, which is possible only before Pekko has
   * returned its first {@code CompletionStage}. JUnit 5.8 and newer do this before any test, and so
   * does the first simulation. With another test framework, call this method before a test starts a
   * real actor system. Further calls do nothing, and real actor systems are not affected.
   */
  public static void install() {
    Injection.install();
  }

  /** Creates a world whose random choices all follow from {@code seed}. */
  public static VirtualWorld of(long seed) {
    return of(seed, "seed " + seed);
  }

  /**
   * Creates a world like {@link #of(long)}.
   *
   * @param replay the command that repeats the run, for failure reports
   */
  public static VirtualWorld of(long seed, String replay) {
    return new VirtualWorld(seed, replay);
  }

  public long seed() {
    return seed;
  }

  VirtualTime time() {
    return time;
  }

  public Network network() {
    return network;
  }

  VirtualConfigurations configurations() {
    return configurations;
  }

  /** Returns the class loader of all actor systems. */
  ClassLoader classLoader() {
    return classLoader;
  }

  @InternalApi
  public WorldTrace trace() {
    return trace;
  }

  @InternalApi
  public Story story() {
    return story;
  }

  @InternalApi
  public SingletonHosts singletons() {
    return singletons;
  }

  @InternalApi
  public UserRequests requests() {
    return requests;
  }

  @InternalApi
  public Oversights oversights() {
    return oversights;
  }

  private AssertionError errorOfApplication(String invariant, String what, Throwable cause) {
    InvariantViolation violation = violated(invariant, what);
    violation.initCause(cause);
    problems.add(violation);
    return violation;
  }

  private boolean isWrong() {
    var unused = oversights.judge();
    if (problems.isEmpty()) {
      checks.forEach(Runnable::run);
    }
    return !problems.isEmpty();
  }

  /**
   * Adds a machine whose actor system will be named after the machine. No process runs on the
   * machine yet.
   */
  public Machine add(String name) {
    return add(name, name);
  }

  /**
   * Adds a machine. No process runs on it yet.
   *
   * @param systemName the name of the actor systems that will run on it
   */
  public Machine add(String name, String systemName) {
    Machine machine = new Machine(this, name, systemName, random.split());
    if (machines.putIfAbsent(name, machine) != null) {
      throw new IllegalArgumentException("there is already a machine " + name);
    }
    addresses.put(machine.address(), machine);
    listener.added(machine);
    return machine;
  }

  public List<Machine> machines() {
    return List.copyOf(machines.values());
  }

  public Machine machine(String name) {
    Machine machine = machines.get(name);
    if (machine == null) {
      throw new IllegalArgumentException("there is no machine " + name);
    }
    return machine;
  }

  @Nullable Machine machineAt(Address address) {
    return addresses.get(address);
  }

  // --- time

  /** Returns the virtual nanoseconds since the world was created. */
  public long nowNanos() {
    return time.nowNanos();
  }

  /**
   * Lets virtual time pass.
   *
   * @throws AssertionError if an invariant is violated or another {@linkplain #problem(String)
   *     problem} is reported
   */
  public void elapse(Duration duration) {
    time.elapse(duration.toNanos());
    check();
  }

  /**
   * Lets virtual time pass until the condition is true.
   *
   * @param condition evaluated after every step, so it must be quick. It must have no side effects
   * @return false if the condition did not become true within {@code limit}
   * @throws AssertionError if an invariant is violated or another {@linkplain #problem(String)
   *     problem} is reported
   */
  public boolean await(BooleanSupplier condition, Duration limit) {
    boolean so = time.await(condition, limit.toNanos());
    check();
    return so;
  }

  /**
   * Schedules an action that runs outside any process.
   *
   * @param nanos the delay in virtual time
   */
  public void schedule(long nanos, Runnable what) {
    time.after(nanos, what);
  }

  /**
   * Blocks the calling code, which must run inside a process, for this much virtual time.
   * Everything else continues meanwhile.
   */
  public void work(Duration duration) {
    MachineBoot.current().takeTime(duration.toNanos());
  }

  /**
   * Returns the number of steps so far. A step is a mailbox run, a task, a timer or the arrival of
   * a message.
   */
  public long steps() {
    return time.steps();
  }

  /** Cuts the power of all machines at the same instant. */
  public void losePower() {
    machines.values().forEach(Machine::losePower);
  }

  // --- trace and problems

  /**
   * Returns a hash of the run so far, which is equal for two identical runs. It covers messages,
   * disk calls and the lines that the test has added with {@link #note}.
   */
  public long traceHash() {
    return trace.hash();
  }

  /** Returns the last few hundred events, oldest first. */
  public List<String> lines() {
    return trace.lines();
  }

  /** Adds a line to the trace and to its hash. */
  public void note(String who, String what) {
    trace(who, what);
    story.event(who + ": " + what);
    listener.noted(who, what);
  }

  /** Like {@link #note}, for the start or end of a fault. */
  void fault(String who, String what) {
    trace(who, what);
    listener.fault(who, what);
  }

  private void trace(String who, String what) {
    trace.add(time.nowNanos(), who, what);
    trace.mix(time.nowNanos());
    trace.mix(who + " " + what);
  }

  /**
   * Starts to record a {@link Picture}, which is a diagram of the run. Recording does not change
   * the run. Singleton instances that started earlier are not shown. If you call this method again,
   * only the newest picture keeps recording.
   */
  public Picture picture() {
    WorldRecorder recorder = new WorldRecorder(this, PICTURE_STEPS);
    listener = recorder;
    return Picture.of(recorder);
  }

  @InternalApi
  public WorldListener listener() {
    return listener;
  }

  @InternalApi
  public String replay() {
    return replay;
  }

  /** Sets the source of the disk contents that pictures show. */
  void showDisks(Function<Machine, @Nullable DurableLog> lastRead) {
    disks = lastRead;
  }

  /**
   * Returns a machine's durable log as the invariant checks last read it from the disk, or null if
   * they have not read it.
   */
  @InternalApi
  public @Nullable DurableLog knownOnDisk(Machine machine) {
    return disks.apply(machine);
  }

  /**
   * Fails the test from inside the simulation. Virtual time stops, and the test's current call to
   * {@link #elapse} or {@link #await} throws an {@code AssertionError}. Use this method inside
   * actors, where supervision would swallow an exception.
   */
  public void problem(String what) {
    problems.add(failure(what));
  }

  void problem(String what, Throwable cause) {
    AssertionError failure = failure(what);
    failure.initCause(cause);
    problems.add(failure);
  }

  /**
   * Adds an invariant, which must be true after every later step.
   *
   * @param invariant the short name of the invariant
   * @param holds evaluated after every step, so it must be quick. It must have no side effects
   */
  public void always(String invariant, BooleanSupplier holds) {
    checks.add(() -> {
      if (!holds.getAsBoolean()) {
        violation(invariant, "the condition is no longer true");
      }
    });
  }

  /**
   * Reports a violated invariant. This method works like {@link #problem}, but the test gets an
   * {@link InvariantViolation}.
   *
   * @param invariant the short name of the invariant
   */
  public void violation(String invariant, String what) {
    problems.add(violated(invariant, what));
  }

  /** Records a violation, and returns it for the caller to throw. */
  InvariantViolation violated(String invariant, String what) {
    listener.violated(invariant, what);
    return new InvariantViolation(invariant, message(invariant + ": " + what));
  }

  /**
   * Throws the first problem that has been reported, if there is one.
   *
   * @throws AssertionError if an invariant was violated or another problem has occurred
   */
  public void check() {
    var unused = oversights.judge();
    try {
      if (!problems.isEmpty()) {
        throw problems.get(0);
      }
      time.checkThreads();
    } catch (AssertionError problem) {
      hasThrown = true;
      throw problem;
    }
  }

  /** Returns whether {@link #check} has thrown a problem. */
  boolean hasThrown() {
    return hasThrown;
  }

  /** Like {@link #check}, but evaluates the invariants first. */
  void checkNow() {
    boolean unused = isWrong();
    check();
  }

  AssertionError failure(String what) {
    listener.violated("what must not happen", what);
    return new AssertionError(message(what));
  }

  /**
   * Returns the message of a failure. The message lists the preceding events, unless a JUnit
   * extension reports them separately.
   */
  private String message(String what) {
    return story.isReportedSeparately() ? summary(what) : report(what);
  }

  private String summary(String what) {
    return what + "\nat " + time.nowNanos() / 1e6 + " ms; " + replay;
  }

  String report(String what) {
    return summary(what)
        + "\nwhat led to it:\n"
        + String.join("\n", trace.lines())
        + "\n"
        + story.text();
  }
}
