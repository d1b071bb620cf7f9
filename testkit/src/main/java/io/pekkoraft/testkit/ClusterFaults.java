package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.RandomFaults;
import io.pekkoraft.testkit.fault.RecordedWorld;
import io.pekkoraft.testkit.fault.Recovery;
import io.pekkoraft.testkit.fault.SwarmWorld;
import io.pekkoraft.testkit.search.FaultPeriod;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The methods of {@link Cluster} that cut links, stop processes, and inject random faults. */
@StableApi
abstract class ClusterFaults extends ClusterTime {
  ClusterFaults(Simulator simulation) {
    super(simulation);
  }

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
}
