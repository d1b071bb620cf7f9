package io.pekkoraft.downing;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.coordination.TableCommand;
import io.pekkoraft.downing.DowningMessage.HandOff;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.Expulsion.Cause;
import io.pekkoraft.log.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of the downing protocol: it admits Cluster nodes, renews their leases, and
 * expels them.
 *
 * <p>Each node has a <em>gate</em>, which holds back the messages of its entities and singletons
 * when its lease has expired. As long as clocks stay within the drift bound, no node is expelled
 * while its gate is open:
 *
 * <ul>
 *   <li>A node's lease ends no later than the leader's own lease, as in {@link
 *       io.pekkoraft.coordination.Grants}. On a slow network, a lease may have ended before it
 *       arrives. Such a lease is still useful, because the gate stays open for a while after a
 *       lease expires. The arbiter allows for this: it counts every waiting period from the lease's
 *       expiry.
 *   <li>Before a node is expelled, it is <em>barred</em>: it gets no more leases in this term.
 *   <li>Its expulsion is proposed when all its leases have ended and its gate has closed ({@link
 *       BarredNodes}). Until then the arbiter may lift the bar, and grant leases to the node again.
 *   <li>A proposal is appended to the log in this term or not at all. So if it is committed, a
 *       later leader applies it before granting any lease.
 * </ul>
 *
 * <p>A group that is restored, recovered or formed again begins a new epoch, and may have forgotten
 * any admission or expulsion. Provided that the old group stops before the new one elects a leader,
 * nodes of the two epochs never run at the same time:
 *
 * <ul>
 *   <li>The arbiter answers each {@link Report} of a node with a {@link Verdict}, and a node acts
 *       on the verdicts of one epoch only ({@link NodeAgent}). The new epoch can therefore treat
 *       all nodes of the old epoch as crashed.
 *   <li>The new epoch may not know those nodes. So it makes no decisions until every lease of the
 *       old epoch must have ended and its holder's gate must have closed.
 *   <li>The new epoch then expels all nodes in the inherited {@link Roster} (the list of admitted
 *       nodes), and afterwards records its epoch number in the roster. From then on, the rules
 *       above apply.
 * </ul>
 *
 * <p>The very first epoch waits in the same way, because it cannot know whether it has a
 * predecessor.
 *
 * <p>One instance serves a member for as long as its process runs, on one thread at a time.
 */
public final class Arbiter {
  /**
   * The number of expulsions kept in the coordination table, so that a node that returns late
   * learns that it was expelled.
   */
  static final int KEPT_EXPULSIONS = 200;

  private record Proposed(TableCommand command, long atNanos) {}

  private final DowningTimes times;
  private final ArbiterPort port;
  private final ReportTracker tracker;
  private final BrokenLinks cuts;
  private final StoppedNodes stopped;
  private final Strangers strangers;
  private final SecondClusters secondClusters;
  private final Evidence evidence;
  private final BarredNodes barred;
  private final Map<String, Proposed> pending = new LinkedHashMap<>();
  private final Map<ClusterNode, Long> otherEpochSinceNanos = new HashMap<>();
  private final List<Expulsion> unannounced = new ArrayList<>();
  private Roster roster;
  private @Nullable Leadership leadership;
  private long epoch;
  private long provenNanos;

  public Arbiter(DowningTimes times, ArbiterPort port) {
    this.times = times;
    this.port = port;
    tracker = new ReportTracker(times);
    cuts = new BrokenLinks(times.healWithinNanos(), times.electionNanos());
    stopped =
        new StoppedNodes(
            Math.max(times.healWithinNanos(), times.electionNanos() + times.longWaitNanos()));
    strangers = new Strangers(times.healWithinNanos());
    secondClusters = new SecondClusters(times.healWithinNanos());
    evidence = new Evidence(times, port, tracker);
    barred = new BarredNodes(times);
    roster = new Roster(port.table());
  }

  /**
   * Answers a node's report. Returns null if the leadership has ended, or if a majority has not
   * confirmed it recently.
   *
   * @param nowNanos the clock, read after the report was received
   */
  public @Nullable Verdict onReport(Report report, Leadership present, long nowNanos) {
    long leaseNanos = present.leaseNanos() - Math.max(0, nowNanos - present.quorumSentNanos());
    if (!leads(present, nowNanos)) {
      return null;
    }
    ClusterNode node = report.node();
    tracker.hear(report, roster, nowNanos);
    if (isOfOtherEpoch(report)) {
      onOtherEpoch(node, nowNanos);
    }
    if (report.resigned() != null) {
      barred.onResigned(report, nowNanos);
      bar(node, report.resigned(), nowNanos);
    }
    if (!getsLeases(node)) {
      barred.onRefusal(report);
      return verdict(report, report.sentNanos(), 0, refusal(report));
    }
    report.departed().forEach(other -> bar(other, Cause.DOWNED, nowNanos));
    report.margins().forEach(margin -> barred.onMargin(margin, nowNanos));
    barred.onGrant(report, nowNanos);
    // A verdict cannot encode a negative duration. If the lease has already expired, it gets an
    // earlier start instead, which gives the same end.
    long earlierNanos = Math.max(0, 1 - leaseNanos);
    return verdict(report, report.sentNanos() - earlierNanos, leaseNanos + earlierNanos, "");
  }

  private Verdict verdict(Report report, long echoNanos, long leaseNanos, String refusal) {
    return new Verdict(
        report.node(),
        epoch,
        echoNanos,
        leaseNanos,
        refusal,
        roster.expulsionsAmong(report.mentioned()),
        barred.has(report.node()),
        tracker.withHandOff(HandOff.OVERDUE).stream().anyMatch(roster::isAdmitted),
        report.departed().stream()
            .filter(node -> tracker.withHandOff(HandOff.COMPLETE).contains(node))
            .map(ClusterNode::uid)
            .toList(),
        roster.unknownAmong(report.members()));
  }

  /**
   * Bars a node of another epoch. Once it is expelled, this epoch's nodes can down it if they are
   * in the same Cluster. A node that this group never admitted is barred only after {@code
   * heal-within}, because this group may be the obsolete one. Healthy nodes may report to an
   * obsolete group for a short time, while their own group elects a leader.
   */
  private void onOtherEpoch(ClusterNode node, long nowNanos) {
    long sinceNanos = otherEpochSinceNanos.computeIfAbsent(node, first -> nowNanos);
    if (roster.isAdmitted(node) || nowNanos - sinceNanos >= times.healWithinNanos()) {
      bar(node, Cause.EPOCH, nowNanos);
    }
  }

  private boolean isOfOtherEpoch(Report report) {
    return report.epoch() != 0 && report.epoch() != epoch;
  }

  private String refusal(Report report) {
    if (isOfOtherEpoch(report)) {
      return "it belongs to another epoch of the coordination group than the leader that answers."
          + " The group was restored, recovered or formed again";
    }
    if (!roster.belongsTo(epoch)) {
      return "the coordination group is new, and waits until the leases of any earlier one are"
          + " over";
    }
    if (isLeaving(report.node())) {
      return "it is being expelled";
    }
    List<ClusterNode> served = roster.admitted();
    return served.isEmpty() || roster.admitsAny(report.members())
        ? "it has not been admitted yet"
        : "the log serves another Cluster, that of "
            + served.get(0)
            + ". If this lasts, correct the seed nodes, or restart the nodes of that Cluster";
  }

  /**
   * To be called at every heartbeat interval while the member leads.
   *
   * @return the commands to propose, in the term of this leadership only
   */
  public List<TableCommand> tick(Leadership present, long nowNanos) {
    if (!leads(present, nowNanos)) {
      return List.of();
    }
    pending.values().removeIf(one -> roster.hasSettled(one.command()));
    barred.forgetExpelled(roster);
    tracker.forgetSilentExcept(roster::isAdmitted, nowNanos);
    Map<ClusterNode, Report> recent = tracker.recent(nowNanos);
    otherEpochSinceNanos.keySet().retainAll(recent.keySet());

    if (!roster.belongsTo(epoch)) {
      takeOverRoster(present, nowNanos);
      return due(nowNanos);
    }
    barFailed(recent, nowNanos);
    admit(recent, nowNanos);
    barred.liftIf(node -> isNeeded(node, nowNanos));
    for (Expulsion due : barred.due(present, nowNanos)) {
      decide(roster.expel(due.node(), due.cause()), nowNanos);
    }
    forgetOldExpulsions(nowNanos);
    return due(nowNanos);
  }

  /**
   * Returns true if broken links remain unresolved because every possible choice of nodes to expel
   * would cost a group its majority.
   */
  public boolean isStuckAtCut() {
    return cuts.isStuck();
  }

  /**
   * Describes the links that have been broken for too long, or returns an empty string if there are
   * none.
   */
  public String describeCut() {
    return cuts.describe();
  }

  /**
   * Returns the expulsions committed under this leader since the last call. They include the
   * expulsions of nodes in other Clusters, which no admitted node would announce.
   */
  public List<Expulsion> takeExpulsions() {
    List<Expulsion> taken = List.copyOf(unannounced);
    unannounced.clear();
    return taken;
  }

  private boolean leads(Leadership present, long nowNanos) {
    // Read the epoch first. A leadership ends before the epoch changes, so if the check below finds
    // the leadership valid, it belongs to the epoch that was read.
    long presentEpoch = port.epoch();
    if (presentEpoch == 0
        || present.isOver()
        || nowNanos - present.quorumSentNanos() >= times.proofNanos()) {
      return false;
    }
    Leadership before = leadership;
    if (before == null || before.term() != present.term() || epoch != presentEpoch) {
      barred.clear();
      pending.clear();
    }
    if (before != present || nowNanos - provenNanos > times.gapNanos()) {
      tracker.restart(nowNanos);
      stopped.clear();
      evidence.clear();
      strangers.clear();
      secondClusters.clear();
    }
    if (nowNanos - provenNanos > times.gapNanos()) {
      cuts.clear();
    }
    leadership = present;
    epoch = presentEpoch;
    provenNanos = nowNanos;
    Roster known = roster;
    roster = roster.updatedTo(port.table());
    if (before == present && roster != known) {
      roster.expulsions().stream()
          .filter(one -> !known.isExpelled(one.node()))
          .forEach(unannounced::add);
    }
    return true;
  }

  private boolean getsLeases(ClusterNode node) {
    return roster.belongsTo(epoch) && roster.isAdmitted(node) && !barred.has(node);
  }

  private boolean isLeaving(ClusterNode node) {
    return barred.has(node) || roster.isExpelled(node);
  }

  private boolean isNew(ClusterNode node) {
    return !roster.isAdmitted(node) && !isLeaving(node) && !otherEpochSinceNanos.containsKey(node);
  }

  /** The reports of the nodes that get leases, the oldest node first. */
  private List<Report> ofHolders(Map<ClusterNode, Report> recent) {
    return roster.admitted().stream()
        .filter(this::getsLeases)
        .map(recent::get)
        .filter(Objects::nonNull)
        .toList();
  }

  // --- a new epoch

  private void takeOverRoster(Leadership present, long nowNanos) {
    if (nowNanos - present.electedNanos() < times.electionNanos() + times.shortWaitNanos()) {
      return;
    }
    List<ClusterNode> inherited = roster.admitted();
    inherited.forEach(node -> decide(roster.expel(node, Cause.EPOCH), nowNanos));
    if (inherited.isEmpty()) {
      decide(roster.takeOver(epoch), nowNanos);
    }
  }

  // --- admission

  /**
   * Admits new nodes. The arbiter serves one Cluster at a time. Pekko gives a Cluster no identity,
   * so a node counts as part of that Cluster if an admitted node lists it as a member. The arbiter
   * switches to another Cluster only when no admitted node is left.
   */
  private void admit(Map<ClusterNode, Report> recent, long nowNanos) {
    List<Report> candidates = recent.values().stream().filter(one -> isNew(one.node())).toList();
    if (roster.admitted().isEmpty() && pending.isEmpty()) {
      candidates.stream()
          .max(Comparator.comparingInt(one -> one.members().size()))
          .ifPresent(first -> decide(roster.admit(first.node()), nowNanos));
      return;
    }
    // A new node does not know the nodes that were removed before it joined, so it would not wait
    // for them to stop. It is therefore admitted only after those nodes have been expelled.
    List<Report> sponsors =
        ofHolders(recent).stream().filter(one -> one.departed().isEmpty()).toList();
    List<ClusterNode> nodes = candidates.stream().map(Report::node).toList();
    Set<ClusterNode> unsponsored = unknownTo(sponsors, nodes);
    nodes.stream()
        .filter(node -> !unsponsored.contains(node))
        .forEach(node -> decide(roster.admit(node), nowNanos));
  }

  /** Returns the nodes that none of the reports lists as a Cluster member. */
  private static Set<ClusterNode> unknownTo(List<Report> reports, List<ClusterNode> nodes) {
    Map<Long, ClusterNode> unseen = new LinkedHashMap<>();
    nodes.forEach(node -> unseen.put(node.uid(), node));
    for (int i = 0; i < reports.size() && !unseen.isEmpty(); i++) {
      reports.get(i).members().forEach(unseen::remove);
    }
    return new LinkedHashSet<>(unseen.values());
  }

  // --- expulsion

  private void barFailed(Map<ClusterNode, Report> recent, long nowNanos) {
    List<Report> holders = ofHolders(recent);
    // If all nodes use another downing provider, that provider decides about the members of their
    // Cluster.
    boolean logDecides = holders.stream().anyMatch(Report::logDecides);
    List<ClusterNode> dead =
        evidence.dead(roster, recent, node -> canSpare(node, recent), nowNanos);
    List<ClusterNode> silent =
        roster.admitted().stream()
            .filter(node -> dead.contains(node) || tracker.isSilent(node, nowNanos))
            .toList();
    for (ClusterNode node : logDecides ? silent : unknownTo(holders, silent)) {
      bar(node, Cause.SILENT, nowNanos);
    }
    dead.forEach(barred::onEnded);
    if (logDecides) {
      Predicate<ClusterNode> isAbsent = node -> getsLeases(node) && !recent.containsKey(node);
      Predicate<ClusterNode> isStranger = node -> isNew(node) && !recent.containsKey(node);
      cuts.decide(holders, isAbsent, isStranger, () -> remaining(recent), nowNanos)
          .forEach(node -> bar(node, Cause.CUT, nowNanos));
      barForeign(holders, recent, nowNanos);
      barStrangers(holders, nowNanos);
      stopped.overdue(holders, roster, nowNanos).forEach(node -> bar(node, Cause.SILENT, nowNanos));
    } else {
      stopped.clear();
      strangers.clear();
      secondClusters.clear();
    }
  }

  private void barForeign(List<Report> holders, Map<ClusterNode, Report> recent, long nowNanos) {
    Set<ClusterNode> nodes =
        unknownTo(holders, recent.keySet().stream().filter(this::isNew).toList());
    List<Report> foreign =
        recent.values().stream().filter(one -> nodes.contains(one.node())).toList();
    secondClusters
        .decide(roster.admitted(), holders, foreign, () -> remaining(recent), nowNanos)
        .forEach(node -> bar(node, Cause.FOREIGN, nowNanos));
  }

  /**
   * Bars the Cluster nodes that have never reported. A process with a Raft member is exempt,
   * because it may still be opening a large data directory.
   */
  private void barStrangers(List<Report> holders, long nowNanos) {
    Predicate<ClusterNode> isMissing =
        node -> isNew(node) && tracker.isUnheard(node, nowNanos) && !port.hasMember(node.address());
    strangers
        .overdue(holders, isMissing, nowNanos)
        .forEach(node -> bar(node, Cause.UNHEARD, nowNanos));
  }

  /**
   * Returns the groups and their available processes, excluding nodes that are silent, leaving, or
   * have a failed member. Returns null while the status of this process's groups is unknown.
   */
  private @Nullable Majorities remaining(Map<ClusterNode, Report> recent) {
    List<Majorities.Group> here = port.groups();
    if (here == null) {
      return null;
    }
    List<List<Majorities.Group>> views = new ArrayList<>(List.of(here));
    recent.values().forEach(report -> views.add(report.groups()));
    List<Majorities.Group> groups = Majorities.merge(views);
    Set<String> running = new HashSet<>();
    groups.stream()
        .flatMap(group -> group.configuration().members().stream())
        .map(Member::address)
        .filter(port::answers)
        .forEach(running::add);
    roster.admitted().forEach(node -> running.remove(node.address()));
    roster.expulsions().forEach(one -> running.remove(one.node().address()));
    recent.keySet().stream()
        .filter(node -> !isLeaving(node))
        .forEach(node -> running.add(node.address()));
    for (Report report : recent.values()) {
      if (report.hasFailedMember()) {
        running.remove(report.node().address());
      }
    }
    return new Majorities(groups, running);
  }

  private void bar(ClusterNode node, Cause cause, long nowNanos) {
    if (!roster.isExpelled(node) && (barred.has(node) || !isNeeded(node, nowNanos))) {
      barred.add(node, cause);
      if (!roster.isAdmitted(node)) {
        barred.onEnded(node); // A node that was never admitted has no work to stop.
      }
    }
  }

  /**
   * Returns true if the node is running and a group would lose its majority without it. Such a node
   * is never barred or expelled, with two exceptions. A node that has given up its lease for good
   * will terminate anyway, and a node of another epoch cannot vote in this epoch.
   */
  private boolean isNeeded(ClusterNode node, long nowNanos) {
    Map<ClusterNode, Report> recent = tracker.recent(nowNanos);
    if (barred.hasResigned(node)
        || otherEpochSinceNanos.containsKey(node)
        || !evidence.runs(node, roster, recent)) {
      return false;
    }
    return !canSpare(node, recent);
  }

  private boolean canSpare(ClusterNode node, Map<ClusterNode, Report> recent) {
    Majorities left = remaining(recent);
    return left != null && left.canSpare(List.of(node));
  }

  private void forgetOldExpulsions(long nowNanos) {
    List<Expulsion> all = roster.expulsions();
    if (all.size() > KEPT_EXPULSIONS && tracker.isComplete(nowNanos)) {
      Set<Long> mentioned = tracker.mentioned();
      for (Expulsion old : all.subList(0, all.size() - KEPT_EXPULSIONS)) {
        if (!mentioned.contains(old.node().uid())) {
          decide(roster.forget(old.node()), nowNanos);
        }
      }
    }
  }

  // --- proposals

  private void decide(TableCommand command, long nowNanos) {
    pending.putIfAbsent(command.name(), new Proposed(command, nowNanos - times.electionNanos()));
  }

  /**
   * Returns the commands to propose now. A command is retried until its table entry changes.
   * Retries are harmless, because a command takes effect only while the entry has the expected
   * token.
   */
  private List<TableCommand> due(long nowNanos) {
    List<TableCommand> commands = new ArrayList<>();
    for (Map.Entry<String, Proposed> entry : pending.entrySet()) {
      Proposed last = entry.getValue();
      if (nowNanos - last.atNanos() >= times.electionNanos()) {
        commands.add(last.command());
        entry.setValue(new Proposed(last.command(), nowNanos));
      }
    }
    return commands;
  }
}
