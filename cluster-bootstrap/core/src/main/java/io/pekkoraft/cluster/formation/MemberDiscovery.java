package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.Formation.Answer;
import io.pekkoraft.cluster.formation.Formation.Command;
import io.pekkoraft.cluster.formation.Formation.Internal;
import io.pekkoraft.cluster.formation.Formation.LeaderChanged;
import io.pekkoraft.cluster.formation.Formation.OtherGroupSeen;
import io.pekkoraft.cluster.formation.Formation.Settings;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.GroupLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Discovers the members of an existing group and their addresses. It sends periodic requests while
 * the node is joining, has no leader, or suspects that an address is outdated. It also answers such
 * requests from other nodes. Runs in the {@link FormationActor}.
 *
 * <p>Members also announce the group periodically to a node that founded it alone; see {@link
 * #tellSoleFounder}. When an idle group sleeps ({@link MemberSleep}), a follower pauses these
 * announcements only if it is connected to the founder, and the leader says that the founder sleeps
 * too. A connection alone does not prove that the founder's process still runs a member of this
 * group.
 */
final class MemberDiscovery {
  private final Settings settings;
  private final FormationListener listener;
  private final FormationPhase phase;
  private final MemberSleep sleep;
  private final FormationSender sender;
  private final TimerScheduler<Command> timers;
  private final JoinRequests joinRequests;
  private final MemberAddresses addresses;
  private @Nullable Configuration members;
  private @Nullable NodeId leader;
  private boolean leadsRecoveredGroup;

  MemberDiscovery(
      Settings settings,
      FormationListener listener,
      FormationPhase phase,
      MemberSleep sleep,
      FormationSender sender,
      TimerScheduler<Command> timers,
      GroupLogs logs) {
    this.settings = settings;
    this.listener = listener;
    this.phase = phase;
    this.sleep = sleep;
    this.sender = sender;
    this.timers = timers;
    this.joinRequests = new JoinRequests(settings.former(), logs);
    this.addresses =
        new MemberAddresses(settings.identity().node(), settings.list(), settings.book());
  }

  /** Returns the configuration in this member's log, or null until the log has been read. */
  @Nullable Configuration members() {
    return members;
  }

  boolean isAdmitted() {
    Identity self = settings.identity();
    return members != null && members.has(self.node(), self.incarnation());
  }

  // --- periodic requests

  void startAsking() {
    startAskingAfter(Duration.ZERO);
  }

  /** Starts the periodic rounds of requests, unless they are running. */
  void keepAsking() {
    if (!timers.isTimerActive(Internal.ASK)) {
      startAsking();
    }
  }

  private void startAskingAfter(Duration delay) {
    timers.startTimerWithFixedDelay(Internal.ASK, Internal.ASK, delay, settings.askAgainAfter());
  }

  void stopAsking() {
    timers.cancel(Internal.ASK);
  }

  /** Sends the next round of requests, or stops the timer if no more are needed. */
  void onRoundDue(FormationState state) {
    if (!hasRounds(state)) {
      stopAsking();
      return;
    }
    if (hasQuestions(state) && sender.takeTurn(isJoining(state))) {
      takeRound(state);
    }
    tellSoleFounder(state);
  }

  private static boolean isJoining(FormationState state) {
    return state.step() == FormationState.Step.NEW || state.step().isJoining();
  }

  private boolean mustAsk(FormationState state) {
    NodeId heardLeader = leader;
    return !phase.isRefused()
        && (isJoining(state)
            || heardLeader == null
            || (!heardLeader.equals(settings.identity().node())
                && settings.book().address(heardLeader) == null));
  }

  /** Whether any periodic request or announcement is needed. */
  private boolean hasRounds(FormationState state) {
    return !phase.isRefused() && (hasQuestions(state) || !foundersToTell(state).isEmpty());
  }

  private boolean hasQuestions(FormationState state) {
    return mustAsk(state)
        || addresses.hasDoubts()
        || mayLackLeader()
        || !mayBeReplaced(state).isEmpty();
  }

  private void keepRounds(FormationState state) {
    keepRounds(state, Duration.ZERO);
  }

  private void keepRounds(FormationState state, Duration firstAfter) {
    if (!phase.isDeciding() && !timers.isTimerActive(Internal.ASK) && hasRounds(state)) {
      startAskingAfter(firstAfter);
    }
  }

  private void takeRound(FormationState state) {
    if (mustAsk(state)) {
      sender.askForMembers(state);
    } else if (mayLackLeader()) {
      sender.askForMembers(state, addressesOfMembers());
    }
    sender.askForMembers(state, addresses.nextRound());
    mayBeReplaced(state).forEach((id, address) -> tellMembers(state, id, address));
  }

  /**
   * If this member leads a recovered group, returns the addresses of the non-members that are
   * listed in the settings or {@linkplain Proposal#invites invited} by the proposal. These nodes
   * must be told of the recovery, because they never ask for the members while they still form a
   * majority of the old group. No other node is told, so that a test restore with a different
   * member list cannot stop the group that was backed up.
   */
  private Map<NodeId, String> mayBeReplaced(FormationState state) {
    Configuration present = members;
    Map<NodeId, String> lacking = new LinkedHashMap<>();
    if (present != null && leadsRecoveredGroup) {
      List<NodeId> nodes = new ArrayList<>(settings.list().ids());
      Proposal proposal = state.proposal();
      if (proposal != null) {
        proposal.configuration().learners().forEach(invited -> nodes.add(invited.id()));
      }
      for (NodeId node : nodes) {
        String address = settings.book().address(node);
        if (address != null && present.member(node) == null && !sleep.watchSleepWith(node)) {
          lacking.put(node, address);
        }
      }
    }
    return lacking;
  }

  /**
   * Announces the group to the node that founded it alone, without waiting for the {@code Pacer},
   * which makes the groups take turns to send requests. If that founder has lost its disk, it forms
   * a second group. It must learn of this member's group within an election timeout, or it will
   * confirm writes that are later lost.
   */
  private void tellSoleFounder(FormationState state) {
    for (NodeId founder : foundersToTell(state)) {
      String address = settings.book().address(founder);
      if (address != null) {
        tellMembers(state, founder, address);
      }
    }
  }

  /**
   * Whether this member may have lost its leader unnoticed. A learner or a witness starts no
   * election, so the formation actor is not told when it loses its leader. Such a member is known
   * to have a leader only while it sleeps.
   */
  private boolean mayLackLeader() {
    NodeId self = settings.identity().node();
    return members != null
        && isAdmitted()
        && (!members.isVoter(self) || members.isWitness(self))
        && !sleep.watchSleepWith(self);
  }

  private List<String> addressesOfMembers() {
    return Optional.ofNullable(members).stream()
        .flatMap(present -> present.members().stream())
        .flatMap(member -> Stream.ofNullable(settings.book().address(member.id())))
        .toList();
  }

  /**
   * Returns the members to which the group is announced periodically. They are the sole founder,
   * and any nodes that the proposal {@linkplain Proposal#invites invites}. The settings of these
   * nodes may list no other member, so after a disk loss they would have no node to ask. While this
   * member sleeps, it skips the members that sleep too, because it wakes if one of them fails.
   */
  private List<NodeId> foundersToTell(FormationState state) {
    Proposal proposal = state.proposal();
    Configuration present = members;
    if (proposal == null || present == null || !proposal.hasSoleFounder() || !isAdmitted()) {
      return List.of();
    }
    return proposal.configuration().members().stream()
        .map(Member::id)
        .filter(id -> !id.equals(settings.identity().node()) && present.member(id) != null)
        .filter(id -> !sleep.watchSleepWith(id))
        .toList();
  }

  // --- events from the local member

  void onMembersChanged(FormationState state, Configuration now) {
    addresses.logged(settings.identity().node(), now);
    boolean isFirst = members == null;
    members = now;
    if (isFirst && settings.facts().has(StartFacts.Fact.HAS_RUN)) {
      sender.askForMembers(state, addressesOfMembers()); // for OutdatedDirectoryCheck
    }
    if (addresses.hasDoubts()
        || mayLackLeader()
        || !foundersToTell(state).isEmpty()
        || !mayBeReplaced(state).isEmpty()) {
      keepRounds(state);
    }
    joinRequests.membersAre(now);
  }

  void onLeaderChanged(FormationState state, LeaderChanged now) {
    leader = now.leader();
    // Only a recovery or restore raises the term to GroupIdentity.TERMS or above.
    leadsRecoveredGroup =
        settings.identity().node().equals(leader) && now.term() >= GroupIdentity.TERMS;
    if (leader != null) {
      addresses.forgetOtherLogs();
    }
    if (!phase.isDeciding() && mustAsk(state)) {
      startAsking();
    } else if (leadsRecoveredGroup) {
      keepRounds(state);
    }
  }

  /**
   * Resumes the rounds of requests after half the usual interval. A founder that has lost its disk
   * then still learns of the group in time. The delay avoids needless rounds: with the default
   * settings, a group that has woken only for its regular heartbeats is asleep again by then.
   */
  void onWoken(FormationState state) {
    keepRounds(state, settings.askAgainAfter().dividedBy(2));
  }

  void onOtherGroupSeen(FormationState state, OtherGroupSeen other) {
    String address = settings.book().address(other.member());
    Proposal proposal = state.proposal();
    Configuration present = members;
    if (address != null
        && proposal != null
        && present != null
        && other.group().isReplacedBy(proposal.group())) {
      sender.tell(address, new MembersReply(settings.identity(), proposal, present, false));
    }
  }

  void onAnswer(Answer answer) {
    Member newcomer = answer.newcomer();
    sender.tell(
        newcomer.address(),
        new JoinAnswer(
            settings.identity(), newcomer.incarnation(), answer.text(), answer.isFinal()));
  }

  // --- messages from other nodes

  /** Handles a node that tries to form the group although it already exists. */
  void onLateFounder(Identity asker) {
    Configuration present = members;
    if (present != null) {
      joinRequests.looksForGroup(asker, present);
    }
  }

  void onMembersRequest(FormationState state, MembersRequest request) {
    Identity self = settings.identity();
    Identity asker = request.asker();
    Configuration present = members;
    if (asker.sameGroup(self)) {
      addresses.heard(asker, request.address(), request.joins());
      keepRounds(state);
    }
    if (present != null && !phase.isLeftBehind() && isAdmitted() && asker.sameGroup(self)) {
      tellMembers(state, asker.node(), request.address());
      joinRequests.asks(request, present);
      if (request.joins()) {
        listener.asksToJoin(
            new Member(asker.node(), asker.incarnation(), request.address(), request.witness()),
            request.learns(),
            request.returns());
      }
    }
  }

  private void tellMembers(FormationState state, NodeId to, String address) {
    Proposal proposal = state.proposal();
    Configuration present = members;
    if (proposal != null && present != null) {
      sender.tell(
          address,
          new MembersReply(
              settings.identity(), proposal, present, joinRequests.isAwaited(to, present)));
    }
  }

  /** Records the addresses in the configuration that a member has reported. */
  void learnAddresses(MembersReply reply) {
    addresses.logged(reply.teller().node(), reply.members());
  }

  /** Handles a reply that a member of this group has sent from its known address. */
  void onReply(FormationState state, MembersReply reply) {
    learnAddresses(reply);
    String address = settings.book().address(reply.teller().node());
    if (address != null) {
      addresses.heard(reply.teller(), address, false);
    }
    keepRounds(state);
  }

  /** Handles a reply that a member of this group has sent from an unexpected address. */
  void onReplyFrom(FormationState state, Identity teller, String process) {
    addresses.heard(teller, process, false);
    keepRounds(state);
  }
}
