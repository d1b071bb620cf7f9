package io.pekkoraft.testkit.fullstack;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.pekko.actor.ActorSystem;

/** Injects a random sequence of faults into the processes of an application. */
final class ApplicationFaults {
  /** One kind of fault. */
  private interface Fault {
    /**
     * @return false if the fault does not apply to this process now
     */
    boolean happen(String name);
  }

  private final ApplicationCluster cluster;
  private final SplittableRandom random;
  private final Map<String, Fault> kinds = new TreeMap<>();
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Map<String, ActorSystem> terminated = new TreeMap<>();
  private boolean on;

  ApplicationFaults(ApplicationCluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    kinds.put("cut off", this::isolate);
    kinds.put("cut of one link", this::cut);
    kinds.put("cut one way", this::cutOneWay);
    kinds.put("pause", this::pause);
    kinds.put("crash", this::crash);
    kinds.put("loss of power", this::losePower);
    kinds.put("termination", this::terminate);
    kinds.put("flapping link", this::flap);
    kinds.put("restart of all", this::restartAll);
  }

  Map<String, Integer> counts() {
    return counts;
  }

  void begin() {
    on = true;
    Network network = cluster.network();
    network.delay(
        Duration.ofNanos(random.nextLong(50_000, 1_000_000)),
        Duration.ofNanos(random.nextLong(1_000_000, 30_000_000)));
    network.lose(random.nextBoolean() ? random.nextDouble(0.1) : 0);
    network.reorder(random.nextBoolean() ? random.nextDouble(0.3) : 0);
    next();
  }

  void end() {
    on = false;
    cluster.network().calm();
    for (String name : cluster.names()) {
      cluster.resume(name);
      cluster.start(name);
    }
    terminated.forEach(
        (name, system) ->
            cluster.await(
                "the restart of " + name,
                Duration.ofMinutes(5),
                () -> cluster.isRunning(name) && cluster.system(name).classicSystem() != system));
  }

  private void next() {
    if (!on) {
      return;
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
    cluster.cutOneWay(from, to);
    later(50, mostMillis, () -> cluster.network().heal(from, to));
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
    cluster.pause(name);
    later(50, 3_000, () -> cluster.resume(name));
    return true;
  }

  private boolean crash(String name) {
    if (!cluster.isRunning(name)) {
      return false;
    }
    cluster.crash(name);
    startLater(name);
    return true;
  }

  private boolean losePower(String name) {
    if (!cluster.isRunning(name)) {
      return false;
    }
    cluster.losePower(name);
    startLater(name);
    return true;
  }

  private boolean terminate(String name) {
    Machine machine = cluster.machine(name);
    if (!machine.isRunning() || machine.isPaused()) {
      return false;
    }
    terminated.put(name, cluster.system(name).classicSystem());
    machine.beginTermination(() -> startAfterTermination(name));
    return true;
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
   * Restarts the process even after the faults have ended, since {@link #end} skips a process that
   * is still shutting down.
   */
  private void startAfterTermination(String name) {
    if (on) {
      startLater(name);
    } else {
      cluster.world().schedule(0, () -> cluster.start(name));
    }
  }

  private void startLater(String name) {
    later(10, 3_000, () -> cluster.start(name));
  }
}
