package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.testkit.fullstack.process.SingletonHosts;
import io.pekkoraft.testkit.search.FaultPeriod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Injects a random sequence of faults into the processes of an application. */
final class ApplicationFaults {
  /** One kind of fault. */
  private interface Fault {
    /**
     * @return false if the fault does not apply to this process now
     */
    boolean happen(String name);
  }

  private static final String CRASH = "crash";
  private static final String LOSE_POWER = "lose-power";
  private static final String TERMINATE = "terminate";
  private static final String HANDOVER = "handover";
  private static final String SINGLETON = "singleton";

  /**
   * A test can plan faults as lines of text, in which a verb such as "isolate" names the fault.
   * This table maps each verb to the name under which the fault is counted. Verbs that are not
   * listed are counted under their own names.
   */
  private static final Map<String, String> KIND_OF_VERB =
      Map.of(
          FaultPeriod.ISOLATE,
          "cut off",
          FaultPeriod.CUT,
          "cut one way",
          LOSE_POWER,
          "loss of power",
          TERMINATE,
          "termination");

  private final ApplicationCluster cluster;
  private final Duration duration;
  private final FaultPeriod period;
  private final SplittableRandom random;
  private final Map<String, Fault> kinds = new TreeMap<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Map<String, ActorSystem> terminated = new TreeMap<>();
  private final SingletonHosts singletons;

  /** The singletons that the steps have named. */
  private final Set<String> named = new TreeSet<>();

  private boolean on;
  private boolean atRandom;

  ApplicationFaults(ApplicationCluster cluster, SplittableRandom random, Duration duration) {
    this.cluster = cluster;
    this.random = random;
    this.duration = duration;
    this.singletons = cluster.world().singletons();
    this.period = new FaultPeriod(cluster.choices(), duration, cluster.world()::schedule);
    defineVerbs();
    kinds.put("cut off", this::isolate);
    if (cluster.names().size() > 1) {
      kinds.put("cut of one link", this::cut);
      kinds.put("cut one way", this::cutOneWay);
    }
    kinds.put("pause", this::pause);
    kinds.put("crash", this::crash);
    kinds.put("loss of power", this::losePower);
    kinds.put("termination", this::terminate);
    kinds.put("flapping link", this::flap);
    kinds.put("restart of all", this::restartAll);
  }

  private void defineVerbs() {
    Network network = cluster.network();
    FaultPeriod.Effect start = (names, step) -> cluster.boot(names.get(0));
    period.define(
        FaultPeriod.CUT,
        2,
        (names, step) -> network.cut(names.get(0), names.get(1)),
        (names, step) -> network.heal(names.get(0), names.get(1)));
    period.define(FaultPeriod.PAUSE, 1, onMachine(Machine::pause), onMachine(Machine::resume));
    period.define(CRASH, 1, onMachine(Machine::kill), start);
    period.define(LOSE_POWER, 1, onMachine(Machine::losePower), start);
    period.define(TERMINATE, 1, onMachine(this::beginTermination), start);
    // The step names the singleton and not its host, so that it means the same with every seed.
    period.define(
        HANDOVER,
        0,
        (names, step) -> beginHandOver(step.value(SINGLETON)),
        FaultPeriod.Effect.NONE);
    period.define(
        "network",
        0,
        (names, step) -> {
          network.delay(
              Duration.ofNanos(step.whole("min-nanos")), Duration.ofNanos(step.whole("max-nanos")));
          network.lose(step.fraction("lost"));
          network.reorder(step.fraction("reordered"));
        },
        (names, step) -> network.resetLinks());
  }

  private FaultPeriod.Effect onMachine(Consumer<Machine> effect) {
    return (names, step) -> effect.accept(cluster.machine(names.get(0)));
  }

  /**
   * Injects the faults, and returns how often each kind occurred.
   *
   * @param steps the faults that the test has planned, one on each line, or null for random ones
   */
  Map<String, Integer> run(@Nullable String steps) {
    on = true;
    long quietNanos = period.start(steps, cluster.world().seed());
    if (quietNanos == 0) {
      beginRandomFaults();
    } else if (quietNanos < duration.toNanos()) {
      cluster.world().schedule(quietNanos, this::beginRandomFaults);
    }
    cluster.elapse(duration);
    end();
    if (steps != null && !singletons.names().containsAll(named)) {
      throw new IllegalArgumentException(
          "the steps hand over %s, but the application's singletons are %s"
              .formatted(named, singletons.names()));
    }
    period
        .played()
        .forEach((verb, count) ->
            counts.merge(KIND_OF_VERB.getOrDefault(verb, verb), count, Integer::sum));
    return counts;
  }

  private void beginRandomFaults() {
    atRandom = true;
    period.begin(
        "network",
        "min-nanos=" + random.nextLong(50_000, 1_000_000),
        "max-nanos=" + random.nextLong(1_000_000, 30_000_000),
        "lost=" + (random.nextBoolean() ? random.nextDouble(0.1) : 0),
        "reordered=" + (random.nextBoolean() ? random.nextDouble(0.3) : 0));
    next();
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private void end() {
    period.finish();
    on = false;
    cluster.network().calm();
    for (String name : cluster.names()) {
      cluster.machine(name).resume();
      cluster.boot(name);
    }
    terminated.forEach((name, system) ->
        cluster.await(
            "the restart of " + name,
            Duration.ofMinutes(5),
            () -> cluster.isRunning(name) && cluster.system(name).classicSystem() != system));
  }

  private void next() {
    if (!on) {
      return;
    }
    if (!singletons.names().isEmpty()) {
      kinds.putIfAbsent(HANDOVER, anyProcess -> handOver(any(singletons.names())));
    }
    List<String> names = new ArrayList<>(kinds.keySet());
    String kind = names.get(random.nextInt(names.size()));
    Fault fault = kinds.get(kind);
    if (fault != null && fault.happen(any(cluster.names()))) {
      counts.merge(kind, 1, Integer::sum);
    }
    later(300, 3_000, this::next);
  }

  private String any(List<String> names) {
    return names.get(random.nextInt(names.size()));
  }

  /** Runs an action after a random delay, unless all faults have been ended by then. */
  private void later(long leastMillis, long mostMillis, Runnable what) {
    cluster
        .world()
        .schedule(
            random.nextLong(leastMillis * 1_000_000, mostMillis * 1_000_000),
            () -> {
              if (on) {
                what.run();
              }
            });
  }

  private boolean isolate(String name) {
    for (String other : cluster.others(name)) {
      cutFor(name, other, 3_000);
      cutFor(other, name, 3_000);
    }
    return true;
  }

  private boolean cut(String name) {
    String other = any(cluster.others(name));
    cutFor(name, other, 3_000);
    cutFor(other, name, 3_000);
    return true;
  }

  private boolean cutOneWay(String name) {
    cutFor(name, any(cluster.others(name)), 3_000);
    return true;
  }

  /** Cuts one direction of a link for a random time. */
  private void cutFor(String from, String to, long mostMillis) {
    String link = FaultPeriod.link(from, to);
    period.begin(FaultPeriod.CUT, link);
    later(50, mostMillis, () -> period.end(FaultPeriod.CUT, link));
  }

  private boolean flap(String name) {
    flap(name, random.nextInt(3, 8));
    return true;
  }

  private void flap(String name, int times) {
    for (String other : cluster.others(name)) {
      cutFor(name, other, 500);
      cutFor(other, name, 500);
    }
    if (times > 1) {
      later(200, 700, () -> flap(name, times - 1));
    }
  }

  private boolean pause(String name) {
    if (!cluster.isRunning(name) || cluster.machine(name).isPaused()) {
      return false;
    }
    period.begin(FaultPeriod.PAUSE, name);
    later(50, 3_000, () -> period.end(FaultPeriod.PAUSE, name));
    return true;
  }

  private boolean crash(String name) {
    if (!cluster.isRunning(name)) {
      return false;
    }
    period.begin(CRASH, name);
    startLater(name);
    return true;
  }

  private boolean losePower(String name) {
    if (!cluster.isRunning(name)) {
      return false;
    }
    period.begin(LOSE_POWER, name);
    startLater(name);
    return true;
  }

  private boolean terminate(String name) {
    Machine machine = cluster.machine(name);
    if (!machine.isRunning() || machine.isPaused()) {
      return false;
    }
    period.begin(TERMINATE, name);
    return true;
  }

  private void beginTermination(Machine machine) {
    if (machine.isRunning() && !machine.isPaused()) {
      terminated.put(machine.name(), machine.system().classicSystem());
      machine.beginTermination(() -> startAfterTermination(machine.name()));
    }
  }

  private boolean handOver(String singleton) {
    if (singletons.instanceOf(singleton).isEmpty()) {
      return false;
    }
    period.begin(HANDOVER, SINGLETON + "=" + singleton);
    return true;
  }

  private void beginHandOver(String singleton) {
    named.add(singleton);
    singletons.instanceOf(singleton).ifPresent(instance -> instance.handOver().run());
  }

  /** Restarts all processes at about the same time, either gracefully or by crashing them. */
  private boolean restartAll(String first) {
    boolean gracefully = random.nextBoolean();
    for (String name : cluster.names()) {
      if (gracefully) {
        terminate(name);
      } else {
        crash(name);
      }
    }
    return true;
  }

  /**
   * Restarts a process that has terminated. It does so even after the faults have ended, because
   * {@link #end} cannot restart a process that is still shutting down.
   */
  private void startAfterTermination(String name) {
    if (!on) {
      cluster.world().schedule(0, () -> cluster.boot(name));
    } else if (atRandom) {
      startLater(name);
    }
  }

  private void startLater(String name) {
    later(
        10,
        3_000,
        () -> {
          if (!cluster.isRunning(name)) {
            List.of(CRASH, LOSE_POWER, TERMINATE).forEach(verb -> period.ended(verb, name));
            cluster.boot(name);
          }
        });
  }
}
