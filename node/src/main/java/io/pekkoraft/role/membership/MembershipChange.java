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
 * Executes membership changes on the leader, one step at a time, as {@link MembershipRule} decides.
 * A joint configuration is completed even without a request, because an earlier leader may have
 * begun it.
 *
 * <p>Several changes may be pending at once. Each takes its next step when it can, and {@link
 * MembershipRule} refuses those that are based on an outdated configuration. So a new member that
 * is catching up delays only its own promotion.
 *
 * <p>If a change would remove the leader from the voters, the leader first transfers the leadership
 * to a remaining voter, which then gets the request. If no voter can take over, the leader makes
 * the change itself, and afterwards transfers the leadership or steps down.
 */
public final class MembershipChange {

  private static final class PendingChange {
    final MembershipRequest request;
    final WantedMembers members;

    /** When the change was first requested. */
    long sinceNanos;

    /**
     * When the change was first requested, on the clock {@link QuorumWatch#ranNanos}, which leaves
     * out the pauses of the leader's process.
     */
    long sinceRanNanos;

    final long endNanos;
    boolean triedTransfer;

    /** Whether {@link MembershipRule#isBegun} has ever been true for this change. */
    boolean isBegun;

    /** Whether the configuration has ever contained all wanted members, at least as learners. */
    boolean hadAll;

    /**
     * The last time at which the change was not waiting for a majority of the voters to respond.
     */
    long majorityNanos;

    PendingChange(MembershipRequest request, long nowNanos, long ranNanos) {
      this.request = request;
      this.members = request.members();
      this.sinceNanos = nowNanos;
      this.majorityNanos = nowNanos;
      this.sinceRanNanos = ranNanos;
      this.endNanos = nowNanos + members.patienceNanos();
    }

    boolean isSameChange(WantedMembers other) {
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
  private final List<PendingChange> asked = new ArrayList<>();
  private boolean gaveAway;

  /**
   * The last log index at the start of the current catch-up round ({@link #roundNanos}). A member
   * has caught up if it reaches this index within one election timeout after that start.
   */
  private long roundIndex;

  private long roundNanos;

  /**
   * @param append appends a configuration to the log, where it takes effect at once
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

  /** Queues a change, which {@link #proceed} then starts. */
  public void asked(MembershipRequest request) {
    if (request.onlyInTerm() != 0 && request.onlyInTerm() != node.state().term()) {
      request.complete(new Outcome.NotLeader(node.self()));
      return;
    }
    PendingChange next = new PendingChange(request, node.monotonicNanos(), liveness.ranNanos());
    for (PendingChange other : asked) {
      if (!other.request.isDone() && other.isSameChange(next.members)) {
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
    for (PendingChange one : asked) {
      one.isBegun |= MembershipRule.isBegun(present, one.members.expected(), one.members.wanted());
      one.hadAll |= missing(one).isEmpty();
    }
  }

  private List<NodeId> missing(PendingChange one) {
    return one.members.wanted().members().stream()
        .filter(member -> !node.state().configuration().has(member.id(), member.incarnation()))
        .map(Member::id)
        .toList();
  }

  /** Completes the pending changes with an unknown outcome, because this member stops leading. */
  public void leave() {
    for (PendingChange present : asked) {
      present.request.complete(
          new MembershipOutcome.Unknown(
              "the leader changed during the membership change; repeat the request"));
    }
  }

  // --- step by step

  /** Advances the pending changes. Called after a commit, and at each heartbeat. */
  public void proceed() {
    if (transfer.isUnderWay()) {
      return; // a transfer needs the whole log committed; the next leader continues the change
    }
    tellLeaving();
    Configuration next = MembershipRule.unfinished(node.state());
    if (next != null) {
      put(next);
    } else if (!asked.isEmpty()) {
      for (PendingChange present : List.copyOf(asked)) {
        if (advance(present)) {
          asked.remove(present);
        }
      }
    }
  }

  /**
   * Starts a change that no client has requested, such as an automatic one. Returns false if the
   * change cannot start now. {@link MembershipRule#unfinished} supplies the remaining steps.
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

  /**
   * Takes the next step of a change if possible. Returns true if this leader is done with the
   * request.
   */
  private boolean advance(PendingChange present) {
    if (present.request.isDone() || transfer.isUnderWay()) {
      return present.request.isDone();
    }
    if (present.hadAll && !missing(present).isEmpty()) { // do not add removed members again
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
      boolean handsOver = handsOver(present);
      if (!handsOver) {
        put(step.next());
      }
      return handsOver;
    }
    if (verdict instanceof MembershipRule.Wait wait) {
      boolean over = hasTimedOut(present, wait) && !node.state().configuration().isJoint();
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

  /**
   * Returns whether the change has waited too long. A change that waits for a majority of the
   * voters to respond times out after only one election timeout, even if its deadline is later.
   */
  private boolean hasTimedOut(PendingChange present, MembershipRule.Wait wait) {
    long now = node.monotonicNanos();
    boolean silent =
        wait.why() == Refusal.NO_LIVE_MAJORITY
            && now - present.majorityNanos >= node.settings().electionTimeoutNanos();
    return silent || now - present.endNanos >= 0;
  }

  /**
   * Ends a change that cannot be completed. A refusal promises the caller that the voters are
   * unchanged, so a change that has already begun is reported as unknown instead.
   */
  private static void refuse(PendingChange present, Refusal why, String explanation) {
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

  /** Returns whether a change is pending or unfinished. */
  public boolean isUnderWay() {
    return !asked.isEmpty()
        || !leaving.isEmpty()
        || MembershipRule.unfinished(node.state()) != null;
  }

  /**
   * Tells removed members of their removal. They cannot learn of it from the log, because they
   * receive no more entries. A member that misses the notice gets it again when it requests a
   * pre-vote.
   */
  private void tellLeaving() {
    if (!leaving.isEmpty() && node.state().isConfigurationCommitted()) {
      for (NodeId member : leaving) {
        node.send(member, new Removed(node.state().term(), node.state().committed()));
      }
      leaving.clear();
    }
  }

  // --- catching up new members (thesis 4.2.1)

  private void beginRound() {
    roundIndex = node.state().log().lastIndex();
    roundNanos = node.monotonicNanos();
  }

  /**
   * Returns the index at which the log ended when the current catch-up round began. A new round
   * begins if the current one has lasted an election timeout.
   */
  private long roundIndex() {
    if (node.monotonicNanos() - roundNanos >= node.settings().electionTimeoutNanos()) {
      beginRound();
    }
    return roundIndex;
  }

  /**
   * Returns whether the member replies and has stored recent entries. Replies alone are not enough:
   * a member whose disk hangs still answers heartbeats, but cannot help to commit an entry.
   */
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
              progress == null ? 0 : progress.results().differsAt(),
              Duration.ofNanos(liveness.silentNanos(id))));
    }
    return all;
  }

  /** Returns whether the request is one of the pending changes. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public boolean isAsked(ClientRequest request) {
    return asked.stream().anyMatch(present -> present.request == request);
  }

  private boolean answers(NodeId member) {
    return liveness.answers(member);
  }

  /**
   * Determines whether a member that is to be replaced is still running. It is running if it has
   * answered a message that was sent after the replacement was requested.
   */
  private ReplacedMember replacedMember(PendingChange present, NodeId member) {
    Progress progress = replication.progress(member);
    long beatNanos =
        node.settings()
            .heartbeatInterval()
            .toNanos(); // a margin, because send times may be ahead of the clock
    if (member.equals(node.self())
        || (progress != null && progress.ackedSentNanos() - present.sinceNanos - beatNanos > 0)) {
      return ReplacedMember.RUNS;
    }
    return liveness.ranNanos() - present.sinceRanNanos < node.settings().electionTimeoutNanos()
        ? ReplacedMember.NOT_KNOWN_YET
        : ReplacedMember.GONE;
  }

  // --- removing the leader

  /**
   * Tries to transfer the leadership if the change removes this leader from the voters. Returns
   * true if a transfer has begun, in which case the new leader will get the request.
   */
  private boolean handsOver(PendingChange present) {
    Configuration wanted = present.members.wanted();
    if (wanted.isVoter(node.self()) || present.triedTransfer) {
      return false;
    }
    present.triedTransfer = true;
    if (!transfer.begin(wanted::isVoter)) {
      return false;
    }
    return transfer.holds(List.of(present.request));
  }

  /**
   * Returns true if this leader is not a voter in the committed configuration, and no member has
   * taken over. Called at each heartbeat.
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
