package io.pekkoraft.role.membership;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.MembershipRequest;
import io.pekkoraft.message.PeerMessage.Removed;
import io.pekkoraft.message.RaftRequest;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.leadership.LeadershipTransfer;
import io.pekkoraft.role.leadership.QuorumWatch;
import io.pekkoraft.role.replication.Progress;
import io.pekkoraft.role.replication.Replication;
import io.pekkoraft.role.replication.SnapshotDelivery;
import io.pekkoraft.rules.MembershipRule;
import io.pekkoraft.rules.MembershipRule.ReplacedMember;
import io.pekkoraft.state.NodeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A leader's side of changing the members, step by step as {@link MembershipRule} decides. A joint
 * configuration is finished even if no client asks for it, because the leader that began it may be
 * gone.
 *
 * <p>Several changes may be requested at once. Each takes its next step when it can, and {@link
 * MembershipRule} refuses those that started from an outdated configuration. So a newcomer that is
 * catching up delays only the change that makes it a voter.
 *
 * <p>A leader that is to lose its vote first hands its leadership to a voter that stays, which then
 * gets the request. If no voter can take over, it makes the change itself, and hands over or steps
 * down at the end.
 */
public final class MembershipChange {

  /** What is being done. */
  private static final class Asked {
    final MembershipRequest request;
    final WantedMembers members;

    /** When it was asked for first. */
    long sinceNanos;

    /** The same, by {@link QuorumWatch#ranNanos}. */
    long sinceRanNanos;

    final long endNanos;
    boolean triedToGiveAway;

    /** {@link MembershipRule#isBegun} has been true at some time. */
    boolean isBegun;

    /** All wanted members have been members at some time, at least as learners. */
    boolean hadAll;

    /** When it last waited for something other than a majority. */
    long majorityNanos;

    Asked(MembershipRequest request, long nowNanos, long ranNanos) {
      this.request = request;
      this.members = request.members();
      this.sinceNanos = nowNanos;
      this.majorityNanos = nowNanos;
      this.sinceRanNanos = ranNanos;
      this.endNanos = nowNanos + members.patienceNanos();
    }

    boolean isForTheSame(WantedMembers other) {
      return members.expected().isSameAs(other.expected())
          && members.wanted().isSameAs(other.wanted());
    }
  }

  private final NodeContext node;
  private final Replication replication;
  private final PeerLiveness liveness;
  private final LeadershipTransfer transfer;
  private final VersionUpgrade version;
  private final TrialWrite trial;
  private final Consumer<Configuration> append;
  private final List<NodeId> leaving = new ArrayList<>();
  private final List<Asked> asked = new ArrayList<>();
  private boolean gaveAway;

  /** Who has the log up to here within an election timeout from then on has caught up. */
  private long roundIndex;

  private long roundNanos;

  /**
   * @param append puts a configuration into the log, and so in force
   */
  public MembershipChange(
      NodeContext node,
      Replication replication,
      PeerLiveness liveness,
      LeadershipTransfer transfer,
      VersionUpgrade version,
      TrialWrite trial,
      Consumer<Configuration> append) {
    this.node = node;
    this.liveness = liveness;
    this.replication = replication;
    this.transfer = transfer;
    this.version = version;
    this.trial = trial;
    this.append = append;
    beginRound();
  }

  /** {@link #proceed} begins it. */
  public void asked(MembershipRequest request) {
    if (request.onlyInTerm() != 0 && request.onlyInTerm() != node.state().term()) {
      request.complete(new Outcome.NotLeader(node.self()));
      return;
    }
    Asked next = new Asked(request, node.monotonicNanos(), liveness.ranNanos());
    for (Asked other : asked) {
      if (!other.request.isDone() && other.isForTheSame(next.members)) {
        other.request.complete(new MembershipOutcome.Unknown("the change is still under way"));
        next.sinceNanos = other.sinceNanos;
        next.sinceRanNanos = other.sinceRanNanos;
        next.majorityNanos = other.majorityNanos;
        next.isBegun = other.isBegun;
      }
    }
    if (request.mayTakeEffect()) {
      asked.add(next);
      noteBegun();
    }
  }

  private void noteBegun() {
    Configuration present = node.state().configuration();
    for (Asked one : asked) {
      one.isBegun |= MembershipRule.isBegun(present, one.members.expected(), one.members.wanted());
      one.hadAll |= missing(one).isEmpty();
    }
  }

  private List<NodeId> missing(Asked one) {
    return one.members.wanted().members().stream()
        .filter(member -> !node.state().configuration().has(member.id(), member.incarnation()))
        .map(Member::id)
        .toList();
  }

  /** The leadership is over. */
  public void leave() {
    for (Asked present : asked) {
      present.request.complete(
          new MembershipOutcome.Unknown("the leader changed while the members did; ask again"));
    }
  }

  // --- step by step

  /** Called when something is committed, and with each heartbeat. */
  public void proceed() {
    if (transfer.isUnderWay()) {
      return; // it ends with all of the log committed, and the next leader goes on
    }
    tellLeaving();
    Configuration next = MembershipRule.unfinished(node.state());
    if (next != null) {
      put(next);
    } else if (!asked.isEmpty()) {
      for (Asked present : List.copyOf(asked)) {
        if (ends(present)) {
          asked.remove(present);
        }
      }
    }
  }

  /**
   * Takes the first step to other members, without a client, if that can be done now; what follows
   * is {@link MembershipRule#unfinished}.
   */
  public boolean begin(Configuration wanted) {
    NodeState state = node.state();
    MembershipRule.Verdict verdict =
        MembershipRule.decide(
            state,
            state.configuration(),
            wanted,
            this::isCaughtUp,
            this::stores,
            member -> ReplacedMember.RUNS);
    if (verdict instanceof MembershipRule.Append step && trial.permits(step.next())) {
      put(step.next());
      return true;
    }
    return false;
  }

  /** Takes the next step of a change, if it can. */
  private boolean ends(Asked present) {
    if (present.request.isDone() || transfer.isUnderWay()) {
      return present.request.isDone();
    }
    if (present.hadAll && !missing(present).isEmpty()) { // or it would admit them again
      refuse(present, Refusal.OTHER_MEMBERS, missing(present) + " have been removed meanwhile");
      return true;
    }
    WantedMembers members = present.members;
    MembershipRule.Verdict verdict =
        MembershipRule.decide(
            node.state(),
            members.expected(),
            members.wanted(),
            this::isCaughtUp,
            this::stores,
            member -> replacedMember(present, member));
    if (!(verdict instanceof MembershipRule.Wait wait && wait.why() == Refusal.NO_LIVE_MAJORITY)) {
      present.majorityNanos = node.monotonicNanos();
    }
    if (verdict instanceof MembershipRule.Append step && !trial.permits(step.next())) {
      verdict =
          new MembershipRule.Wait(
              Refusal.NO_LIVE_MAJORITY, "too few members have stored the newest entry in time");
    }
    if (verdict instanceof MembershipRule.Append step) {
      boolean givesAway = givesAway(present);
      if (!givesAway) {
        put(step.next());
      }
      return givesAway;
    }
    if (verdict instanceof MembershipRule.Wait wait) {
      boolean over = isOver(present, wait) && !node.state().configuration().isJoint();
      if (over) {
        String lacking =
            wait.why() == Refusal.NOT_CAUGHT_UP ? version.lacking(members.wanted()) : "";
        refuse(present, wait.why(), wait.explanation() + lacking);
      }
      return over;
    }
    if (verdict instanceof MembershipRule.Refuse refusal) {
      refuse(present, refusal.why(), refusal.explanation());
    } else {
      NodeState state = node.state();
      present.request.complete(
          new MembershipOutcome.Changed(
              state.configurationPosition().index(), state.configuration()));
    }
    return true;
  }

  /** Members are given an election timeout to answer, and to store what they were sent. */
  private boolean isOver(Asked present, MembershipRule.Wait wait) {
    long now = node.monotonicNanos();
    boolean silent =
        wait.why() == Refusal.NO_LIVE_MAJORITY
            && now - present.majorityNanos >= node.settings().electionTimeoutNanos();
    return silent || now - present.endNanos >= 0;
  }

  /** A refusal promises that the voters are as before, so a change that has begun gets none. */
  private static void refuse(Asked present, Refusal why, String explanation) {
    present.request.complete(
        present.isBegun
            ? new MembershipOutcome.Unknown(
                "the change has begun, and is not finished: " + explanation)
            : new MembershipOutcome.Refused(why, explanation));
  }

  private void put(Configuration next) {
    for (Member member : node.state().configuration().members()) {
      if (next.member(member.id()) == null && !member.id().equals(node.self())) {
        leaving.add(member.id());
      }
    }
    next.members().forEach(member -> node.bootIds().admitted(member.id(), member.incarnation()));
    append.accept(next);
    trial.forget();
    noteBegun();
    beginRound();
  }

  /** Whether a change was asked for, or is not finished. */
  public boolean isUnderWay() {
    return !asked.isEmpty()
        || !leaving.isEmpty()
        || MembershipRule.unfinished(node.state()) != null;
  }

  /**
   * A removed member gets no more of the log, so it is told. If it misses that, it is told when it
   * asks for a pre-vote.
   */
  private void tellLeaving() {
    if (!leaving.isEmpty() && node.state().isConfigurationCommitted()) {
      for (NodeId member : leaving) {
        node.send(member, new Removed(node.state().term(), node.state().committed()));
      }
      leaving.clear();
    }
  }

  // --- newcomers (thesis 4.2.1)

  private void beginRound() {
    roundIndex = node.state().log().lastIndex();
    roundNanos = node.monotonicNanos();
  }

  /** The end of the log, as it was at most an election timeout ago. */
  private long roundIndex() {
    if (node.monotonicNanos() - roundNanos >= node.settings().electionTimeoutNanos()) {
      beginRound();
    }
    return roundIndex;
  }

  /** A member whose disk hangs still answers heartbeats, but no commit can count on it. */
  private boolean stores(NodeId member) {
    return replication.durableMatch(member) >= roundIndex() && answers(member);
  }

  private boolean isCaughtUp(NodeId newcomer) {
    Progress progress = replication.progress(newcomer);
    Member member = node.state().configuration().member(newcomer);
    return progress != null
        && member != null
        && version.canApply(member)
        && progress.matchIndex() >= roundIndex()
        && answers(newcomer)
        && liveness.steadyNanos(newcomer) >= node.settings().autopilot().promoteAfter().toNanos();
  }

  public List<MemberProgress> progress() {
    long last = node.state().log().lastIndex();
    List<MemberProgress> all = new ArrayList<>();
    for (Member member : node.state().configuration().members()) {
      NodeId id = member.id();
      Progress progress = replication.progress(id);
      SnapshotDelivery snapshot = progress == null ? null : progress.delivery();
      all.add(
          new MemberProgress(
              id,
              answers(id),
              last - Math.min(last, replication.durableMatch(id)),
              snapshot == null ? 0 : snapshot.leftBytes(),
              replication.version(id),
              progress == null ? 0 : progress.differsAt(),
              Duration.ofNanos(liveness.silentNanos(id))));
    }
    return all;
  }

  /** Whether a request waits here for other members. */
  public boolean isAsked(ClientRequest request) {
    return asked.stream().anyMatch(present -> RaftRequest.original(present.request) == request);
  }

  private boolean answers(NodeId member) {
    return liveness.answers(member);
  }

  /** A member that answers a message sent after its replacement arrived is still running. */
  private ReplacedMember replacedMember(Asked present, NodeId member) {
    Progress progress = replication.progress(member);
    long beatNanos = node.settings().heartbeatInterval().toNanos(); // stamps may run a little ahead
    if (member.equals(node.self())
        || (progress != null && progress.ackedSentNanos() - present.sinceNanos - beatNanos > 0)) {
      return ReplacedMember.RUNS;
    }
    return liveness.ranNanos() - present.sinceRanNanos < node.settings().electionTimeoutNanos()
        ? ReplacedMember.NOT_KNOWN_YET
        : ReplacedMember.GONE;
  }

  // --- a leader that is to go

  /** True if another member is being made the leader, and will be asked. */
  private boolean givesAway(Asked present) {
    Configuration wanted = present.members.wanted();
    if (wanted.isVoter(node.self()) || present.triedToGiveAway) {
      return false;
    }
    present.triedToGiveAway = true;
    if (!transfer.begin(wanted::isVoter)) {
      return false;
    }
    return transfer.holds(List.of(present.request));
  }

  /**
   * Called with each heartbeat. True if this leader is no voter any more, which is committed, and
   * nobody has taken over from it.
   */
  public boolean mustStepDown() {
    NodeState state = node.state();
    if (state.configuration().isVoter(node.self())
        || !state.isConfigurationCommitted()
        || transfer.isUnderWay()) {
      return false;
    }
    boolean again = gaveAway;
    gaveAway = true;
    return again || !transfer.begin(state.configuration()::isVoter);
  }
}
