package io.pekkoraft.testkit.fault;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.Invariants;
import io.pekkoraft.testkit.safety.Quorums;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Changes the membership during a random run: operators request new configurations, and members
 * that lost their disks are readmitted. This class also decides which members may lose their disks,
 * so that a majority of the voters keep their data, both in the current configuration and in every
 * requested one.
 */
public final class SwarmMembers {
  private static final int MOST_MACHINES = 8;
  private static final int MOST_VOTERS = 5;
  private static final long OPERATOR_NANOS = 700_000_000;
  private static final Duration READMISSION = Duration.ofSeconds(5);

  /** The longest time that can pass between the request for a change and its start. */
  private static final long LATEST_NANOS = 20_000_000_000L;

  private record RequestedChange(Configuration members, long atNanos) {}

  private final Simulator simulation;
  private final List<RequestedChange> requested = new ArrayList<>();

  /** The members that lost their disks and are not yet voters again. */
  private final TreeMap<Integer, SimulatedMember> returning = new TreeMap<>();

  private boolean change;
  private boolean readmits;

  SwarmMembers(Simulator simulation) {
    this.simulation = simulation;
  }

  /** Declares that operators change the membership in this run. */
  public void expectMembershipChanges() {
    change = true;
  }

  /**
   * From now on, members whose disks are lost or damaged are readmitted, that is, added to the
   * group again.
   */
  public void readmit() {
    readmits = true;
    simulation.schedule(OPERATOR_NANOS, this::readmitAgain);
  }

  // --- tolerable losses

  /** Returns whether the group can still make progress if this member loses its disk. */
  public boolean mayLose(SimulatedMember node) {
    if (node.isOut() || (simulation.hasWitnesses() && !(readmits && node.member().witness()))) {
      return false; // its data is already lost, or the loss might leave only witnesses
    }
    if (simulation.nodes().stream().anyMatch(other -> other.needsStateOf(node))) {
      return false;
    }
    if (readmits) {
      return isMember(node) && possible().stream().allMatch(members -> canDoWithout(members, node));
    }
    int size = simulation.nodes().size();
    long out = simulation.nodes().stream().filter(SimulatedMember::isOut).count();
    return !change && out + 1 <= (size - 1) / 2;
  }

  private boolean isMember(SimulatedMember node) {
    return simulation.configuration().isVoter(node.id());
  }

  /** Returns all configurations that some member uses now or may use later. */
  private List<Configuration> possible() {
    requested.removeIf(request -> simulation.nowNanos() - request.atNanos() > LATEST_NANOS);
    List<Configuration> all = new ArrayList<>(Invariants.of(simulation).members().possible());
    requested.forEach(request -> all.add(request.members()));
    AutopilotSettings autopilot = simulation.settings().autopilot();
    if (autopilot.removeAfter() != null || autopilot.replaceAfter() != null) {
      for (Configuration members : List.copyOf(all)) {
        for (Member voter : members.settled().voters()) {
          if (members.hasVoters(autopilot.voters() + 1)) {
            all.add(members.settled().without(voter.id()));
          }
        }
      }
    }
    return all;
  }

  private boolean canDoWithout(Configuration members, @Nullable SimulatedMember node) {
    return Quorums.isMajority(
        members,
        id -> {
          SimulatedMember voter = simulation.node(id);
          Member member = members.member(id);
          return voter != node && member != null && !voter.hasLost(member.incarnation());
        });
  }

  private void ask(
      SimulatedMember asked, Configuration now, Configuration wanted, Duration... time) {
    requested.add(new RequestedChange(wanted, simulation.nowNanos()));
    requested.add(new RequestedChange(now.settled().makingRoomFor(wanted), simulation.nowNanos()));
    simulation.operations().changeMembers(asked, now, wanted, time[0], time[1]);
  }

  // --- standbys

  /** Starts a new process, and adds it as a learner as soon as there is a leader. */
  public void standBy() {
    SimulatedMember standby = simulation.join();
    standby.start();
    simulation.schedule(OPERATOR_NANOS, () -> admitStandby(standby));
  }

  private void admitStandby(SimulatedMember standby) {
    SimulatedMember leader = leader();
    if (leader != null && !leader.state().configuration().isJoint()) {
      Configuration now = leader.state().configuration();
      if (now.has(standby.id(), standby.incarnation())) {
        return;
      }
      ask(leader, now, now.withLearner(standby.member()), READMISSION, READMISSION);
    }
    simulation.schedule(OPERATOR_NANOS, () -> admitStandby(standby));
  }

  private @Nullable SimulatedMember leader() {
    return simulation.nodes().stream().filter(SimulatedMember::isLeader).findFirst().orElse(null);
  }

  // --- readmission

  /** Wipes the disk of a member that is down, and queues the member for readmission. */
  void wipe(SimulatedMember node) {
    if (simulation.nodes().stream()
        .anyMatch(other -> other != node && other.isOut() && isMember(other))) {
      simulation.counters().add(Counters.Kind.SEVERAL_LOST);
    }
    node.wipe();
    returns(node);
  }

  /** Queues a member for readmission as a voter. */
  public void returns(SimulatedMember node) {
    returning.put(node.index(), node);
  }

  /**
   * Imitates automatic readmission: wipes the disks of members whose logs are damaged, and adds
   * those members as voters again.
   */
  private void readmitAgain() {
    for (SimulatedMember node : simulation.nodes()) {
      boolean lost = node.isDamaged() || node.knowsItsLoss();
      if (lost && node.isRunning() && simulation.invariants().hasFailed(node)) {
        node.crash();
        wipe(node);
        node.start();
      }
    }
    returning.values().removeIf(this::isReadmitted);
    SimulatedMember newcomer = returning.isEmpty() ? null : returning.firstEntry().getValue();
    SimulatedMember leader = leader();
    if (newcomer != null
        && newcomer.isRunning()
        && leader != null
        && !leader.state().configuration().isJoint()) {
      Configuration now = leader.state().configuration();
      Configuration wanted = now.withVoter(newcomer.member());
      if (wanted.tooManyWitnesses().isEmpty()) {
        simulation.counters().add(Counters.Kind.READMISSION);
        ask(leader, now, wanted, READMISSION, READMISSION);
      } else {
        returning.remove(newcomer.index()); // the group has too many witnesses to readmit it
      }
    }
    simulation.schedule(OPERATOR_NANOS, this::readmitAgain);
  }

  private boolean isReadmitted(SimulatedMember node) {
    Configuration now = simulation.configuration();
    return now.isStayingVoter(node.id()) && now.has(node.id(), node.incarnation());
  }

  /** Returns whether all readmissions are complete. */
  public boolean allReadmitted() {
    Configuration now = simulation.configuration();
    return !readmits
        || (!now.isJoint()
            && returning.values().stream().allMatch(this::isReadmitted)
            && now.members().stream().noneMatch(member -> simulation.node(member.id()).isOut()));
  }

  // --- operators' requests

  /**
   * Asks the group to change to a random configuration. Sometimes this method first starts a new
   * process, so that the configuration can include a new member.
   */
  @Nullable String change(SplittableRandom random) {
    List<SimulatedMember> nodes = simulation.nodes();
    if (nodes.size() < MOST_MACHINES && random.nextInt(3) == 0) {
      simulation.join().start();
    }
    Configuration now = simulation.configuration();
    List<Member> voters = new ArrayList<>();
    List<Member> learners = new ArrayList<>();
    for (SimulatedMember node : nodes) {
      boolean asNow = random.nextInt(4) > 0;
      int part = random.nextInt(5);
      boolean votes = asNow ? now.isStayingVoter(node.id()) : part < 3;
      if (votes && voters.size() < MOST_VOTERS) {
        voters.add(node.member());
      } else if (asNow ? now.member(node.id()) != null : part == 3) {
        learners.add(node.member());
      }
    }
    SimulatedMember asked = nodes.get(random.nextInt(nodes.size()));
    if (voters.isEmpty() || !asked.isRunning()) {
      return null;
    }
    Configuration wanted = new Configuration(voters, learners);
    Duration patience = Duration.ofMillis(random.nextLong(500, 8_000));
    Configuration expected = random.nextInt(8) == 0 ? wanted : now;
    Duration timeout = patience.plusMillis(random.nextLong(2_000));
    if (readmits && !canDoWithout(wanted, null)) {
      return null; // that configuration would have no working majority
    }
    ask(asked, expected, wanted, patience, timeout);
    return wanted.toString();
  }
}
