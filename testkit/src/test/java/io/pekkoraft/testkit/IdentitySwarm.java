package io.pekkoraft.testkit;

import io.pekkoraft.testkit.engine.LinkConditions;
import io.pekkoraft.testkit.engine.SimulatedDisk;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.Recovery;
import io.pekkoraft.testkit.fault.SwarmWorld;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.invariant.Invariants;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One random run with a copied data directory: a member either runs in two processes, or restarts
 * from an old copy. If safety is guaranteed only after the other members have detected this, the
 * run first gives them time without faults. Random network faults follow, and then the group must
 * recover.
 */
final class IdentitySwarm {
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** The time after a process starts by which all members have heard from it. */
  private static final long KNOWN_NANOS = 2_000_000_000L;

  private static final Duration UNTIL_KNOWN = SECOND.multipliedBy(10);

  /**
   * The time from the stop of one of the two processes until the other members trust the remaining
   * one. They wait ten election timeouts after the stopped process's last message, and that message
   * may arrive ten seconds late.
   */
  private static final Duration UNTIL_TRUSTED = SECOND.multipliedBy(25);

  /** The time within which the peers store a start number that a busy member has renewed. */
  private static final Duration UNTIL_RENEWED = SECOND.multipliedBy(15);

  private final SplittableRandom random;
  private final SplittableRandom leaders;
  private final Simulator simulation;
  private final SwarmWorld world;
  private boolean clients = true;

  private IdentitySwarm(long seed, String replay) {
    this.random = new SplittableRandom(seed);
    this.leaders = new SplittableRandom(~seed);
    this.simulation =
        CheckedSimulator.of(
            random.nextBoolean() ? 3 : 5, 1, RaftTestKit.SETTINGS, 0.05, seed, replay);
    this.world = new SwarmWorld(simulation);
  }

  /**
   * @throws InvariantViolation if a safety or liveness check fails
   */
  static void run(long seed, String replay) {
    run(seed, replay, simulation -> {});
  }

  /**
   * @param prepare modifies the simulator before the run starts
   */
  static void run(long seed, String replay, Consumer<Simulator> prepare) {
    IdentitySwarm swarm = new IdentitySwarm(seed, replay);
    prepare.accept(swarm.simulation);
    swarm.simulation.limitEvents(2_000_000);
    swarm.simulation.nodes().forEach(SimulatedMember::start);
    swarm.client();
    swarm.must("a leader is elected", () -> swarm.world.leader() != SwarmWorld.NOBODY);
    if (seed % 2 == 0) {
      swarm.runTwoProcesses();
    } else if (seed % 4 == 1) {
      swarm.runOlderCopy();
    } else {
      swarm.runOlderCopyAmongAbsent();
    }
    swarm.world.calm();
    new Recovery(swarm.simulation).check(() -> swarm.clients = false);
  }

  private void client() {
    if (clients) {
      SimulatedMember node = simulation.nodes().get(world.any(random));
      if (node.isRunning()) {
        simulation.operations().propose(node, 16, SECOND);
      }
      simulation.schedule(random.nextLong(1_000_000, 200_000_000), this::client);
    }
  }

  private void must(String what, BooleanSupplier condition) {
    must(what, UNTIL_KNOWN, condition);
  }

  private void must(String what, Duration limit, BooleanSupplier condition) {
    if (!simulation.await(condition, limit)) {
      throw simulation.invariants().violation(what, "not within " + limit);
    }
  }

  private void elapse(int upToMillis) {
    simulation.elapse(Duration.ofMillis(random.nextInt(upToMillis)));
  }

  /**
   * Cuts links, and delays and drops messages. It restarts no member itself, because a restarted
   * member would forget that it has seen two processes with one id.
   */
  private void faults(Runnable also) {
    for (int i = 0; i < 12; i++) {
      int machines = simulation.network().machines();
      simulation.network().healAll();
      if (random.nextInt(4) > 0) {
        int side = random.nextInt(1 << machines);
        for (int one = 0; one < machines; one++) {
          for (int other = 0; other < one; other++) {
            if ((side >> one & 1) != (side >> other & 1)) {
              simulation.network().cut(one, other);
            }
          }
        }
      }
      LinkConditions conditions = LinkConditions.any(random);
      for (int from = 0; from < machines; from++) {
        for (int to = 0; to < machines; to++) {
          simulation.network().link(from, to).set(conditions);
        }
      }
      also.run();
      elapse(5_000);
    }
    simulation.network().healAll();
  }

  // --- two processes

  private void runTwoProcesses() {
    SimulatedMember member = simulation.nodes().get(world.any(random));
    List<SimulatedMember> others = new ArrayList<>(simulation.nodes());
    others.remove(member);
    elapse(3_000);
    member.crash();
    SimulatedMember copy = simulation.network().copies().copy(member);
    simulation.network().copies().route(others.get(0), copy);
    others.subList(2, others.size()).forEach(other -> reachOne(other, member, copy));
    elapse(3_000);
    boolean copyFirst = random.nextBoolean();
    SimulatedMember first = copyFirst ? copy : member;
    SimulatedMember second = copyFirst ? member : copy;
    first.start();
    long startedNanos = simulation.nowNanos();
    elapse(5_000);
    boolean known = simulation.nowNanos() - startedNanos > KNOWN_NANOS;
    second.start();
    if (leaders.nextBoolean()) {
      must(
          "all notice two processes of one name",
          () -> others.stream().noneMatch(node -> simulation.invariants().alarms(node).isEmpty()));
    } else {
      must(
          "one of two processes of one name stops for good",
          () -> first.knowsItsLoss() || second.knowsItsLoss());
      if (known && first.knowsItsLoss()) {
        throw simulation
            .invariants()
            .violation("the process that the group has known stays", first + ", " + second);
      }
    }

    faults(() -> others.forEach(other -> reachOne(other, member, copy)));

    SimulatedMember left = first.knowsItsLoss() ? second : first;
    (left == first ? second : first).crash();
    others.forEach(other -> simulation.network().copies().route(other, left));
    world.calm();
    long next = Invariants.of(simulation).commits().index() + 1;
    must(
        "the remaining process replicates again or detects its data loss",
        UNTIL_TRUSTED,
        () -> left.knowsItsLoss() || left.disk().lastIndex() >= next);
    if (left == copy) {
      copy.crash();
    }
  }

  private void reachOne(SimulatedMember from, SimulatedMember member, SimulatedMember copy) {
    simulation.network().copies().route(from, random.nextBoolean() ? member : copy);
  }

  // --- an older copy

  /**
   * Returns whether all members have recorded this member's restart on disk. Only then do its
   * acknowledgements count.
   */
  private boolean allKnowStartOf(SimulatedMember member) {
    return simulation.nodes().stream()
            .flatMap(node -> node.disk().hardState().starts().stream())
            .filter(start -> start.member().equals(member.id()))
            .count()
        == simulation.nodes().size();
  }

  /**
   * Restarts the other members, so that they can detect the old copy only from the restarts
   * recorded on their disks.
   */
  private void restartAllOthers(SimulatedMember member) {
    List<SimulatedMember> others = new ArrayList<>(simulation.nodes());
    others.remove(member);
    others.forEach(SimulatedMember::crash);
    others.forEach(SimulatedMember::start);
    must("a leader is elected", () -> others.stream().anyMatch(SimulatedMember::isLeader));
  }

  /**
   * Transfers the leadership, so that the new leader has not seen the member acknowledge the
   * entries that its old copy lacks.
   */
  private void changeLeader() {
    SimulatedMember leader = simulation.nodes().get(world.leader());
    for (SimulatedMember next : simulation.nodes()) {
      if (next.isRunning() && next != leader && !next.isLeader()) {
        simulation.operations().transfer(leader, next.id(), SECOND);
        must("another member leads", next::isLeader);
        return;
      }
    }
  }

  /**
   * The member returns on an older copy among the members that have missed the same entries, while
   * all that have them are down. Invariant I4 fails if that majority elects a leader.
   */
  private void runOlderCopyAmongAbsent() {
    List<SimulatedMember> others = new ArrayList<>(simulation.nodes());
    Collections.shuffle(others, new Random(random.nextLong()));
    SimulatedMember member = others.remove(0);
    List<SimulatedMember> absent = others.subList(0, others.size() / 2);
    List<SimulatedMember> holders = others.subList(others.size() / 2, others.size());
    elapse(15_000);
    boolean isImage = random.nextBoolean();
    SimulatedDisk older = isImage ? member.disk().copy() : member.disk().copyOfFiles();
    if (isImage) {
      simulation.elapse(UNTIL_RENEWED); // otherwise nobody could know
    }
    absent.forEach(SimulatedMember::crash);
    simulation.elapse(UNTIL_RENEWED);
    holders.forEach(SimulatedMember::crash);
    member.crash();
    member.putBack(older);
    simulation.nodes().forEach(node -> simulation.invariants().expectAlarm(node));
    member.start();
    absent.forEach(SimulatedMember::start);

    faults(() -> {
      SimulatedMember any =
          random.nextBoolean() ? member : absent.get(random.nextInt(absent.size()));
      if (random.nextInt(3) == 0) {
        any.crash();
        any.start();
      }
    });

    world.calm();
    holders.stream().filter(node -> !node.isRunning()).forEach(SimulatedMember::start);
    must(
        "the member learns of its loss, or its copied files catch up",
        UNTIL_TRUSTED,
        () -> member.knowsItsLoss() || (!isImage && !member.disk().isCopy()));
  }

  private void runOlderCopy() {
    SimulatedMember member = simulation.nodes().get(world.follower(random));
    SimulatedDisk older = member.disk().copy();
    boolean restarted = leaders.nextBoolean();
    if (restarted) {
      member.crash();
      elapse(3_000);
      member.start();
      must("all know of the member's start", () -> allKnowStartOf(member));
    }
    long before = member.disk().lastIndex();
    must("the member acknowledges more", () -> member.disk().lastIndex() > before + 3);
    member.crash();
    member.putBack(older);
    simulation.nodes().forEach(node -> simulation.invariants().expectAlarm(node));
    elapse(5_000);
    if (restarted) {
      restartAllOthers(member);
    } else if (leaders.nextBoolean()) {
      changeLeader();
    }
    member.start();
    must("the member learns of its loss", member::knowsItsLoss);

    faults(() -> {
      member.crash();
      member.start();
    });
  }
}
