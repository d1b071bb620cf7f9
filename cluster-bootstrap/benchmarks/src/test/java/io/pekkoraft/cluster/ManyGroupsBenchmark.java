package io.pekkoraft.cluster;

import io.pekkoraft.cluster.GroupProcesses.Kind;
import io.pekkoraft.cluster.GroupProcesses.Running;
import io.pekkoraft.failover.compare.Ratio;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/**
 * Prints what many groups and their idle clients cost: {@code bin/benchmark --groups N} and {@code
 * --idle-clients N}.
 *
 * @param warmUp the time allowed for JIT warm-up before an idle measurement and before a
 *     measurement under load
 * @param measured how long idle processes are measured
 */
public record ManyGroupsBenchmark(Path directory, int groups, Duration warmUp, Duration measured) {
  private static final int BUSY_GROUPS = 64;
  private static final int TURNS = 7;

  public void measureGroups() throws Exception {
    measureIdle(Kind.SLEEPING);
    measureIdle(Kind.GROWN);
    measureStartAndKill(Kind.SLEEPING);
    measureStartAndKill(Kind.AWAKE);
    measureBusy(Math.min(groups, BUSY_GROUPS));
  }

  private GroupProcesses start(String name, Kind kind) throws IOException {
    return new GroupProcesses(directory.resolve(name + "-" + kind), kind);
  }

  private void measureIdle(Kind kind) throws Exception {
    try (GroupProcesses processes = start("idle", kind)) {
      processes.awaitComplete(1);
      double coresOfOne = idleCores(processes, 1);
      long heapOfOne = processes.sum("heap", 1);
      processes.awaitComplete(groups);
      double cores = idleCores(processes, groups);
      System.out.printf(
          "%s, idle: %.3f cores for one group and %.3f for %d; %.1f KiB of heap for a member%n",
          kind, coresOfOne, cores, groups, processes.kibOfEachMember(groups, heapOfOne));
    }
  }

  private double idleCores(GroupProcesses processes, int count) throws InterruptedException {
    Waiting.letPass(warmUp);
    long before = processes.sum("cpu", count);
    Waiting.letPass(measured);
    return cores(processes.sum("cpu", count) - before);
  }

  private double cores(long cpuNanos) {
    return (double) cpuNanos / measured.toNanos();
  }

  private void measureStartAndKill(Kind kind) throws Exception {
    long began = System.nanoTime();
    try (GroupProcesses processes = start("kill", kind)) {
      processes.awaitLeaders(groups);
      System.out.printf("%s, start of %d groups: %.1f s%n", kind, groups, secondsSince(began));
      var unused = processes.sum("write", groups);
      Waiting.letPass(measured);
      Running victim = processes.leaderOfMost(groups);
      long led = processes.ask(victim, "led", groups);
      long killed = System.nanoTime();
      processes.kill(victim);
      processes.awaitLeaders(groups);
      System.out.printf("%s, %d leaders replaced: %.1f s%n", kind, led, secondsSince(killed));
      System.out.printf(
          "%s, then a write to each: %d confirmed%n", kind, processes.sum("write", groups));
    }
  }

  private void measureBusy(int busy) throws Exception {
    try (GroupProcesses processes = start("busy", Kind.SLEEPING)) {
      processes.awaitLeaders(busy);
      long warm = System.nanoTime() + warmUp.toNanos();
      while (System.nanoTime() - warm < 0) {
        var unused = turn(processes, "load", busy);
      }
      compare(processes, "load", "1,024", busy);
      compare(processes, "full-load", "8,000", busy);
    }
  }

  /** Writes per second in one group, and then in many. */
  private record Turn(long ofOne, long ofMany) {}

  private static Turn turn(GroupProcesses processes, String load, int busy)
      throws InterruptedException {
    processes.handOver(busy);
    Running leader = processes.members().get(0);
    return new Turn(processes.ask(leader, load, 1), processes.ask(leader, load, busy));
  }

  private static void compare(GroupProcesses processes, String load, String outstanding, int busy)
      throws InterruptedException {
    long[] ofOne = new long[TURNS];
    long[] ofMany = new long[TURNS];
    for (int i = 0; i < TURNS; i++) {
      Turn turn = turn(processes, load, busy);
      System.out.printf(
          "writes a second: %d in one group, %d in %d%n", turn.ofOne(), turn.ofMany(), busy);
      ofOne[i] = turn.ofOne();
      ofMany[i] = turn.ofMany();
    }
    Arrays.sort(ofOne);
    Arrays.sort(ofMany);
    long one = ofOne[TURNS / 2];
    long many = ofMany[TURNS / 2];
    System.out.printf(
        "medians with %s outstanding: %d in one group, %d in %d, ratio %s%n",
        outstanding, one, many, busy, Ratio.of(many, one));
  }

  public void measureClients() throws Exception {
    try (GroupProcesses processes = start("clients", Kind.WITH_SLEEPING_CLIENTS)) {
      Running clients = processes.startClients();
      processes.awaitLeaders(groups);
      measureIdleClients(processes, clients, 1);
      measureIdleClients(processes, clients, groups);
      processes.kill(processes.members().get(0));
      processes.awaitLeaders(groups);
      write("a write by each after a kill", processes, clients, groups);
    }
  }

  private void measureIdleClients(GroupProcesses processes, Running clients, int count)
      throws InterruptedException {
    write("the first write by each", processes, clients, count);
    Waiting.letPass(warmUp);
    long clientNanos = processes.ask(clients, "cpu", count);
    long memberNanos = processes.sum("cpu", groups);
    Waiting.letPass(measured);
    double clientCores = cores(processes.ask(clients, "cpu", count) - clientNanos);
    double memberCores = cores(processes.sum("cpu", groups) - memberNanos);
    System.out.printf(
        "%d idle clients: %.3f cores and %d KiB of heap; the members of %d groups: %.3f cores%n",
        count, clientCores, processes.ask(clients, "heap", count) >> 10, groups, memberCores);
  }

  private static void write(String what, GroupProcesses processes, Running clients, int count)
      throws InterruptedException {
    long began = System.nanoTime();
    long confirmed = processes.ask(clients, "write", count);
    System.out.printf(
        "%s: %d of %d confirmed in %.1f s%n", what, confirmed, count, secondsSince(began));
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
