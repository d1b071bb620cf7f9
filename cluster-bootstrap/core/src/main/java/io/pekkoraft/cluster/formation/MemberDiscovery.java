package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.Formation.Answer;
import io.pekkoraft.cluster.formation.Formation.Command;
import io.pekkoraft.cluster.formation.Formation.HeardOther;
import io.pekkoraft.cluster.formation.Formation.Hears;
import io.pekkoraft.cluster.formation.Formation.Internal;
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
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a node in touch with the members of a group that exists. It asks who and where they are
 * while the node is joining, hears no leader or doubts an address, and it answers the same question
 * from others. Runs in the {@link FormationActor}.
 */
final class MemberDiscovery {
  private final Settings settings;
  private final FormationListener listener;
  private final FormationPhase phase;
  private final MemberSleep sleep;
  private final FormationSender sender;
  private final TimerScheduler<Command> timers;
  private final Askers askers;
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
    this.askers = new Askers(settings.former(), logs);
    this.addresses =
        new MemberAddresses(settings.identity().node(), settings.list(), settings.book());
  }

  /** The members according to this node's log; null until it has been read. */
  @Nullable Configuration members() {
    return members;
  }

  boolean isAdmitted() {
    Identity self = settings.identity();
    return members != null && members.has(self.node(), self.incarnation());
  }

  // --- asking in rounds

  void startAsking() {
    startAskingAfter(Duration.ZERO);
  }

  /** Starts the rounds, unless they are running. */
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

  /** Takes the next round of questions, or ends the rounds if none is needed any more. */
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

  /** Whether there is something to ask or to tell again and again. */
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
   * The listed nodes, with their addresses, that the recovered group which this member leads lacks.
   * They may still have a majority of the replaced group, which asks nobody and may not know this
   * node's address. No other address is told, so that a trial restore with a list of its own stops
   * nothing.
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
   * This never waits for a turn. A founder that has lost its disk must hear it within an election
   * timeout, or its second group confirms writes that are then lost.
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
   * A learner or a witness asks for no election, so the formation does not hear when such a member
   * has lost its leader. Only a sleeping member is known to have one.
   */
  private boolean mayLackLeader() {
    NodeId self = settings.identity().node();
    return members != null
        && isAdmitted()
        && (!members.isVoter(self) || members.isWitness(self))
        && !sleep.watchSleepWith(self);
  }

  private List<String> addressesOfMembers() {
    return Stream.ofNullable(members)
        .flatMap(present -> present.members().stream())
        .flatMap(member -> Stream.ofNullable(settings.book().address(member.id())))
        .toList();
  }

  /**
   * The other members that may have formed the group alone. Such a member's settings may list
   * nobody else, so it has nobody to ask when it loses its disk, and is told of the group unasked.
   * After the repair of one group, it can be any of the invited nodes, because they keep their
   * settings. A member is left out while this one sleeps and would be woken by its loss.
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

  // --- what this node's own member reports

  void onMembersChanged(FormationState state, Configuration now) {
    addresses.logged(settings.identity().node(), now);
    boolean isFirst = members == null;
    members = now;
    if (isFirst && settings.facts().has(StartFacts.Fact.HAS_RUN)) {
      sender.askForMembers(state, addressesOfMembers()); // for LaterDirectory
    }
    if (addresses.hasDoubts()
        || mayLackLeader()
        || !foundersToTell(state).isEmpty()
        || !mayBeReplaced(state).isEmpty()) {
      keepRounds(state);
    }
    askers.membersAre(now);
  }

  void onHears(FormationState state, Hears now) {
    leader = now.leader();
    // Only a recovery or restore raises the term that far.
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
   * The next round is due after half the usual pause, so a founder that has lost its disk still
   * hears in time. With the default settings, a group that has woken only for its regular
   * heartbeats sleeps again by then.
   */
  void onWoken(FormationState state) {
    keepRounds(state, settings.askAgainAfter().dividedBy(2));
  }

  void onHeardOther(FormationState state, HeardOther other) {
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

  // --- what other nodes say

  /** Another node tries to form the group, which exists already. */
  void onLateFounder(Identity asker) {
    Configuration present = members;
    if (present != null) {
      askers.looksForGroup(asker, present);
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
      askers.asks(request, present);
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
          new MembersReply(settings.identity(), proposal, present, askers.isAwaited(to, present)));
    }
  }

  /** Takes the addresses from a member's list of members. */
  void learnAddresses(MembersReply reply) {
    addresses.logged(reply.teller().node(), reply.members());
  }

  /** A member of this node's group has answered from the address that it is known to have. */
  void onReply(FormationState state, MembersReply reply) {
    learnAddresses(reply);
    String address = settings.book().address(reply.teller().node());
    if (address != null) {
      addresses.heard(reply.teller(), address, false);
    }
    keepRounds(state);
  }

  /** A member of this node's group has answered from another address. */
  void onReplyFrom(FormationState state, Identity teller, String process) {
    addresses.heard(teller, process, false);
    keepRounds(state);
  }
}
