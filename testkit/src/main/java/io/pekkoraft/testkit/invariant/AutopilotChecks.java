package io.pekkoraft.testkit.invariant;

import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.rules.AutopilotRule.Change;
import io.pekkoraft.rules.AutopilotRule.Decision;
import io.pekkoraft.rules.AutopilotRule.HandOver;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.safety.Quorums;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the membership changes and leadership transfers that a leader's autopilot starts without
 * an operator (invariant I36). The checks do not trust the leader's view: they track independently
 * which members answer it.
 */
public final class AutopilotChecks {
  /**
   * The factor by which clock drift and late heartbeats may distort a leader's time measurements.
   */
  private static final int TOLERANCE = 2;

  private static final int MOST_DOUBLINGS = 6;

  /** How often a leader has transferred the leadership to one member, and when it last did so. */
  private record HandedOver(int times, long atNanos) {}

  /** A point in time, given as a term and the time since that term's leader was elected. */
  private record LeaderTime(long term, long nanos) {}

  private record Boot(NodeId member, long number) {}

  private record Link(NodeId from, NodeId to) {}

  private final Simulator simulation;
  private final Invariants invariants;
  private final List<Configuration> asked = new ArrayList<>();
  private final Map<SimulatedMember, Change> decided = new HashMap<>();
  private final Map<Boot, Long> startedNanos = new HashMap<>();

  /**
   * For each pair of sender and receiver, the time at which the sender's process started. Only the
   * newest process from which the receiver has got a message counts.
   */
  private final Map<Link, Long> heardStartNanos = new HashMap<>();

  private final Map<Member, LeaderTime> admitted = new HashMap<>();

  /** When each leader last changed the number of voters. */
  private final Map<SimulatedMember, LeaderTime> resized = new HashMap<>();

  private final Map<SimulatedMember, Map<NodeId, HandedOver>> handedOver = new HashMap<>();

  AutopilotChecks(Simulator simulation, Invariants invariants) {
    this.simulation = simulation;
    this.invariants = invariants;
  }

  /** Records a membership change that an operator has requested. */
  public void asked(WantedMembers members) {
    asked.add(members.wanted());
  }

  void started(SimulatedMember node, long bootId) {
    startedNanos.put(new Boot(node.id(), bootId), simulation.nowNanos());
    handedOver.put(node, new HashMap<>());
  }

  void arrives(SimulatedMember node, Header header) {
    if (!node.settings().autopilot().preferredLeaders().isEmpty()) {
      long started = startedNanos.getOrDefault(new Boot(header.from(), header.fromLife()), 0L);
      heardStartNanos.merge(new Link(header.from(), node.id()), started, Math::max);
    }
  }

  /**
   * Handles a decision of the autopilot. A leadership transfer is checked at once, and a membership
   * change is checked later, when the leader appends it.
   */
  void decided(SimulatedMember leader, Decision decision) {
    simulation.note(leader, "autopilot: " + decision.reason());
    if (decision instanceof Change change) {
      decided.put(leader, change);
    } else if (decision instanceof HandOver next) {
      simulation.counters().add(Counters.Kind.PREFERRED);
      String fault = faultOf(leader, next.to());
      invariants.check(
          fault == null,
          "I36 who is preferred leads once it is steady",
          leader,
          () -> next.to() + fault);
    }
  }

  // --- members

  /**
   * A leader has appended a configuration.
   *
   * @param before the previous configuration
   */
  void appended(SimulatedMember leader, Configuration before, Configuration now) {
    for (Member member : now.members()) {
      if (!before.has(member.id(), member.incarnation())) {
        long led = invariants.elections().ledNanos(leader);
        admitted.put(member, new LeaderTime(leader.state().term(), led));
      }
    }
    Change change = decided.remove(leader);
    LeaderTime counted = resized.getOrDefault(leader, new LeaderTime(0, 0));
    long ledNanos = invariants.elections().ledNanos(leader);
    long sameCountNanos =
        ledNanos - (counted.term() == leader.state().term() ? counted.nanos() : 0);
    if (before.voters().size() != now.voters().size()) {
      resized.put(leader, new LeaderTime(leader.state().term(), ledNanos));
    }
    if (before.isJoint() || asked.stream().anyMatch(wanted -> isStep(before, wanted, now))) {
      return;
    }
    invariants.check(
        change != null && isStep(before, change.wanted(), now),
        "I36 members change only if somebody asks, or for a reason that is told",
        leader,
        () -> before + " -> " + now);
    if (change != null) {
      simulation.counters().add(Counters.Kind.AUTOPILOT_CHANGE);
      boolean resizes =
          before.members().size() == change.wanted().members().size()
              && before.voters().size() != change.wanted().voters().size();
      String fault =
          resizes
              ? faultOfResizing(leader, before, change.wanted(), sameCountNanos)
              : faultOf(leader, before, change.wanted());
      invariants.check(
          fault == null,
          "I36 a leader replaces or removes only who is gone, and as many vote as are wanted",
          leader,
          () -> fault + ": " + before + " -> " + now);
    }
  }

  private static boolean isStep(Configuration before, Configuration wanted, Configuration now) {
    boolean replaces = !before.replacedBy(wanted).isEmpty();
    return now.isSameAs(before.admitting(wanted))
        || now.isSameAs(before.jointWith(replaces ? before.makingRoomFor(wanted) : wanted));
  }

  /** Returns why the removal or replacement of a member is wrong, or null if it is justified. */
  private @Nullable String faultOf(
      SimulatedMember leader, Configuration before, Configuration wanted) {
    AutopilotSettings settings = leader.settings().autopilot();
    List<Member> gone =
        before.members().stream()
            .filter(member ->
                wanted.member(member.id()) == null
                    || (before.isVoter(member.id()) && !wanted.isVoter(member.id())))
            .toList();
    if (gone.size() != 1) {
      return gone + " are removed or demoted in one change";
    }
    NodeId id = gone.get(0).id();
    boolean removed = wanted.member(id) == null;
    Duration after = removed ? settings.removeAfter() : settings.replaceAfter();
    long silent = Math.min(silentNanos(leader, id), sinceAdmittedNanos(leader, gone.get(0)));
    if (after == null || silent < after.toNanos()) {
      return id + " has been silent for " + silent / 1_000_000 + " ms";
    }
    int least =
        removed ? Math.min(before.voters().size(), settings.voters()) : before.voters().size();
    if (wanted.voters().size() < least) {
      return "the number of voters falls below " + least;
    }
    return faultOfVoters(leader, before, wanted);
  }

  /**
   * Checks a change that keeps the members but alters the number of voters. Returns why the change
   * is wrong, or null if it is justified.
   */
  private @Nullable String faultOfResizing(
      SimulatedMember leader, Configuration before, Configuration wanted, long sameCountNanos) {
    AutopilotSettings settings = leader.settings().autopilot();
    Duration after = settings.replaceAfter();
    if (after == null || sameCountNanos * TOLERANCE < after.toNanos()) {
      return "the number of voters has been the same for " + sameCountNanos / 1_000_000 + " ms";
    }
    int step = wanted.voters().size() - before.voters().size();
    return step == Integer.signum(settings.voters() - before.voters().size())
        ? faultOfVoters(leader, before, wanted)
        : "this is not a single step towards " + settings.voters() + " voters";
  }

  private @Nullable String faultOfVoters(
      SimulatedMember leader, Configuration before, Configuration wanted) {
    for (Member voter : wanted.voters()) {
      if (!before.isVoter(voter.id()) && !answers(leader, voter.id())) {
        return voter.id() + " would become a voter, but does not answer";
      }
    }
    return Quorums.isMajority(before, voter -> answers(leader, voter))
            && Quorums.isMajority(wanted, voter -> answers(leader, voter))
        ? null
        : "no majority answers";
  }

  private long sinceAdmittedNanos(SimulatedMember leader, Member member) {
    LeaderTime known = admitted.get(member);
    return known == null || known.term() != leader.state().term()
        ? Long.MAX_VALUE
        : invariants.elections().ledNanos(leader)
            - known.nanos()
            + 2 * leader.settings().heartbeatInterval().toNanos();
  }

  /** Returns how long the member has been silent, plus a margin of two heartbeat intervals. */
  private long silentNanos(SimulatedMember leader, NodeId member) {
    return invariants.elections().silentNanos(leader, simulation.node(member))
        + 2 * leader.settings().heartbeatInterval().toNanos();
  }

  private boolean answers(SimulatedMember leader, NodeId member) {
    return silentNanos(leader, member)
        < leader.electionTimeoutNanos() + 4 * leader.settings().heartbeatInterval().toNanos();
  }

  // --- leaders

  /**
   * Returns why a leadership transfer is wrong, or null if it is justified. The new leader must
   * have been reachable for some time, and each recent transfer to the same member doubles that
   * time.
   */
  private @Nullable String faultOf(SimulatedMember leader, NodeId to) {
    AutopilotSettings settings = leader.settings().autopilot();
    List<NodeId> preferred = settings.preferredLeaders();
    int own = preferred.indexOf(leader.id());
    int place = preferred.indexOf(to);
    if (place < 0 || (own >= 0 && own < place)) {
      return " is not preferred to " + leader.id();
    }
    Map<NodeId, HandedOver> earlier = handedOver.computeIfAbsent(leader, node -> new HashMap<>());
    @Nullable HandedOver last = earlier.get(to);
    long now = simulation.nowNanos();
    long longest = settings.preferAfter().toNanos() << MOST_DOUBLINGS;
    boolean forgotten = last == null || (now - last.atNanos()) * TOLERANCE >= longest;
    int times = forgotten || last == null ? 0 : last.times();
    earlier.put(to, new HandedOver(times + 1, now));
    long least = settings.preferAfter().toNanos() << Math.min(times, MOST_DOUBLINGS);
    long steady =
        Math.min(
            now - heardStartNanos.getOrDefault(new Link(to, leader.id()), 0L),
            invariants.elections().ledNanos(leader)
                + 2 * leader.settings().heartbeatInterval().toNanos());
    return steady * TOLERANCE >= least
        ? null
        : " was reachable for " + steady / 1_000_000 + " ms, but needs " + least / 1_000_000;
  }
}
