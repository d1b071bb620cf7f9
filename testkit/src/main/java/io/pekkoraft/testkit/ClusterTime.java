package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.testkit.client.Requests;
import io.pekkoraft.testkit.engine.SimulatedClock;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.fault.Recovery;
import io.pekkoraft.testkit.search.Story;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The methods of {@link Cluster} that let virtual time pass. */
@StableApi
abstract class ClusterTime extends ClusterInspection {
  ClusterTime(Simulator simulation) {
    super(simulation);
  }

  abstract Requests requests();

  /** Lets this many milliseconds of virtual time pass. */
  public void elapse(long millis) {
    elapse(Duration.ofMillis(millis));
  }

  /**
   * Lets virtual time pass. When this method returns, every event that was due in that time has
   * happened.
   */
  public void elapse(Duration time) {
    choices().checkTime();
    requests().startQueued();
    simulation.elapse(time);
  }

  /** Returns the virtual time since the start. */
  public Duration now() {
    return Duration.ofNanos(simulation.nowNanos());
  }

  /** Returns the virtual time of day, which begins with the year 2026 in UTC. */
  public Instant timeOfDay() {
    return SimulatedClock.timeOfDay(simulation.nowNanos());
  }

  /**
   * Runs an action repeatedly, once per {@code gap} of virtual time from now on. Use it to simulate
   * a client, for example.
   */
  public void every(Duration gap, Runnable what) {
    simulation.schedule(
        gap.toNanos(),
        () -> {
          what.run();
          every(gap, what);
        });
  }

  /**
   * Lets virtual time pass until the condition is true.
   *
   * @param what a description of the condition, for the failure report
   * @throws AssertionError if the condition is not true within {@code limit} of virtual time
   */
  public void await(String what, Duration limit, BooleanSupplier condition) {
    choices().checkTime();
    if (!simulation.await(condition, limit)) {
      throw simulation
          .invariants()
          .violation(null, what, Story.waitedInVain(what, limit), keptBack(), null);
    }
  }

  private String keptBack() {
    int held = simulation.network().held().size();
    return held == 0 ? "" : held + " messages are held until they are released";
  }

  /**
   * Waits until there is a leader. A former leader that has not yet noticed its replacement does
   * not count.
   *
   * @return the name of the leader
   */
  public String awaitLeader() {
    return awaitLeaderAmong(others());
  }

  /**
   * Waits until one of the given members is the leader of the highest term, and returns its name.
   */
  public String awaitLeaderAmong(List<String> names) {
    String[] leader = new String[1];
    await(
        "a leader among " + names,
        Cluster.ELECTION_LIMIT,
        () -> {
          for (String name : names) {
            if (member(name).isLeader() && term(name) == highestTerm()) {
              leader[0] = name;
              return true;
            }
          }
          return false;
        });
    // A new group starts at the first version of its state machine, and raises the version once all
    // members are known to support a newer one. Wait for that, or the group would stay at the first
    // version if the test crashed a member now.
    SimulatedMember elected = member(leader[0]);
    simulation.await(
        () -> !elected.awaitsVersion(), Duration.ofNanos(elected.electionTimeoutNanos()));
    return leader[0];
  }

  /** Waits until a member has the given role, for at most {@code millis} of virtual time. */
  public void awaitRole(String name, RaftStatus.Role role, long millis) {
    await(name + " is " + role, Duration.ofMillis(millis), () -> member(name).kind() == role);
  }

  /** Waits until the member's state machine has applied the entry at {@code index}. */
  public void awaitApplied(String name, long index) {
    SimulatedMember node = member(name);
    await(
        name + " has applied " + index,
        Duration.ofSeconds(30),
        () -> node.isRunning() && simulation.invariants().appliedIndex(node) >= index);
  }

  /**
   * Waits until all members have stored and applied the same entries. All members must be running.
   */
  public void awaitConverged() {
    await("all members converge", Duration.ofSeconds(30), new Recovery(simulation)::isConverged);
  }
}
