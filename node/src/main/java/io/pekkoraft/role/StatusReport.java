package io.pekkoraft.role;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Condition;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.CheckedState.Finding;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.state.NodeState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a member to its application and its operators. */
record StatusReport(Role role, Subsystems subsystems) {

  RaftStatus status() {
    NodeContext node = subsystems.node;
    NodeState state = node.state();
    Finding stateTrouble = subsystems.stateTrouble();
    String effectTrouble = role instanceof Leader ? node.effectTrouble() : "";
    return new RaftStatus(
        node.identity().group(),
        node.self(),
        role.kind(),
        state.term(),
        role.leader(),
        state.commitIndex(),
        subsystems.applying.appliedIndex(),
        node.durableIndex(),
        state.log().lastIndex(),
        state.log().firstIndex(),
        state.snapshotIndex(),
        state.configuration(),
        reasons(stateTrouble, effectTrouble),
        subsystems.applying.stopped(),
        role instanceof Leader leader ? leader.parts.membership.progress() : List.of(),
        subsystems.autopilot.decision(),
        subsystems.ownMembership.isRemoved(),
        subsystems.reads.appliedAge(),
        subsystems.applying.version(),
        conditions(stateTrouble, effectTrouble));
  }

  private Set<Condition> conditions(Finding stateTrouble, String effectTrouble) {
    Set<Condition> conditions = EnumSet.noneOf(Condition.class);
    if (subsystems.applying.results().isContradicted()) {
      conditions.add(Condition.CONTRADICTED);
    }
    if (stateTrouble.isUnwritable()) {
      conditions.add(Condition.STATE_UNWRITABLE);
    }
    if (!effectTrouble.isEmpty()) {
      conditions.add(Condition.EFFECTS_WAIT);
    }
    return Collections.unmodifiableSet(conditions);
  }

  /** Describes all current problems of this member. */
  private String reasons(Finding stateTrouble, String effectTrouble) {
    StoppedApplying stopped = subsystems.applying.stopped();
    return Stream.of(
            subsystems.duplicates.isShared() ? subsystems.duplicates.reason() : role.reason(),
            subsystems.peers.olderPeers().reason(),
            subsystems.staleDisk.reason(),
            awaitsElection() ? subsystems.copy.reason() : "",
            subsystems.noMember(),
            subsystems.stalls.trouble(),
            subsystems.receiver.trouble(),
            subsystems.applying.damage(),
            stopped == null ? "" : stopped.toString(),
            subsystems.applying.results().trouble(),
            stateTrouble.text(),
            effectTrouble)
        .filter(why -> !why.isEmpty())
        .distinct() // a removed member without a leader gives the same reason twice
        .collect(Collectors.joining("; "));
  }

  private boolean awaitsElection() {
    return role.hearsPeers() && role.leader() == null && !subsystems.staleDisk.isOlder();
  }

  /** Returns the status, the reason why each request is pending, and how full each queue is. */
  NodeCommand.Explained explain(List<ClientRequest> requests) {
    long uncommitted = role instanceof Leader leader ? leader.uncommittedBytes() : 0;
    List<Explanation.Queue> queues = new ArrayList<>();
    queues.add(
        new Explanation.Queue(
            "uncommitted", uncommitted, subsystems.node.settings().maxUncommittedBytes()));
    queues.add(
        new Explanation.Queue(
            "log",
            role.state().log().retainedBytes(),
            subsystems.compaction.budget().limitBytes()));
    KeyRoom keys = subsystems.node.keyRoom();
    if (keys.usedBytes() > 0) {
      long holds = Math.min(keys.usedBytes(), keys.limitBytes());
      queues.add(new Explanation.Queue(KeyRoom.QUEUE, holds, keys.limitBytes()));
    }
    return new NodeCommand.Explained(
        status(), requests.stream().map(this::awaited).toList(), queues);
  }

  /**
   * Returns how long each follower has been ready to take over the leadership. This is the reply to
   * {@link NodeCommand.GetFitFollowers}.
   */
  Map<NodeId, Long> fitNanos() {
    return role instanceof Leader leader && isSettled(leader.parts)
        ? leader.parts.liveness.fitNanos()
        : Map.of();
  }

  /**
   * Returns whether the leader has no operation in progress that a change of leader would
   * interrupt.
   */
  private static boolean isSettled(LeaderParts parts) {
    return !parts.transfer.isUnderWay()
        && !parts.membership.isUnderWay()
        && parts.replication.followers().stream()
            .noneMatch(
                follower -> follower.delivery() != null && parts.quorum.hears(follower.follower));
  }

  private String awaited(ClientRequest request) {
    return Stream.of(
            role instanceof Leader leader ? awaitedAtLeader(leader.parts, request) : "",
            role instanceof Follower follower && follower.asksLeaderFor(request)
                ? "the leader to say what is committed"
                : "",
            subsystems.requests.forwards().awaited(request),
            subsystems.held.awaited(request),
            subsystems.reads.awaited(request))
        .filter(what -> !what.isEmpty())
        .findFirst()
        .orElse("");
  }

  private String awaitedAtLeader(LeaderParts parts, ClientRequest request) {
    long index = subsystems.requests.indexOf(request);
    if (index > 0) {
      Configuration members = role.state().configuration();
      List<NodeId> missing =
          members.members().stream()
              .map(Member::id)
              .filter(id -> members.isVoter(id) && parts.replication.durableMatch(id) < index)
              .toList();
      return "a majority to have entry " + index + " on disk; not known to have it: " + missing;
    }
    if (parts.first.has(request)) {
      return "the members of this new group to agree on the version of the state machine";
    }
    if (parts.membership.isAsked(request)) {
      return "the members to change";
    }
    return parts.reads.has(request) ? "a majority to confirm that this member leads" : "";
  }
}
