package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AboutNamesakes;
import io.pekkoraft.message.PeerMessage.AboutSleep;
import io.pekkoraft.message.PeerMessage.AboutSnapshots;
import io.pekkoraft.message.PeerMessage.Acknowledged;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.Introduction;
import io.pekkoraft.message.PeerMessage.OtherLife;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import io.pekkoraft.message.PeerMessage.Removed;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.message.Resignation;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.role.identity.DuplicateProcesses;
import io.pekkoraft.role.identity.OwnMembership;
import io.pekkoraft.role.identity.StaleDiskCheck;
import java.util.List;

/**
 * Routes a peer's message to its handler, after the checks of {@link Role#onEnvelope}. A message
 * that is meant for one role is ignored by the others. Messages that all roles handle alike go
 * directly to a subsystem. Each method returns the role that handles the next message.
 */
record PeerDispatch(Role role, Header header) implements PeerMessage.Visitor<Role> {

  private NodeId from() {
    return header.from();
  }

  private boolean mayFollow() {
    return role.subsystems.copy.mayFollow(from());
  }

  // --- elections

  @Override
  public Role onVoteRequest(VoteRequest request) {
    return role.onVoteRequest(from(), request);
  }

  @Override
  public Role onVoteReply(VoteReply reply) {
    return role instanceof Candidate candidate ? candidate.onVoteReply(from(), reply) : role;
  }

  @Override
  public Role onPreVoteRequest(PreVoteRequest request) {
    return role.onPreVoteRequest(from(), request);
  }

  @Override
  public Role onPreVoteReply(PreVoteReply reply) {
    if (reply.verdict().granted()) {
      role.subsystems.rounds.preVoteGranted(reply.round());
    }
    return role instanceof PreCandidate asker ? asker.onPreVoteReply(from(), reply) : role;
  }

  @Override
  public Role onTimeoutNow(TimeoutNow now) {
    return role instanceof Follower follower ? follower.onTimeoutNow(from(), now) : role;
  }

  @Override
  public Role onResignation(Resignation resignation) {
    if (role instanceof Follower follower) {
      follower.onLeaderResigned(resignation.term());
    }
    return role instanceof Leader leader ? leader.onAskedToResign(from()) : role;
  }

  // --- replication

  @Override
  public Role onAppendEntries(AppendEntries append) {
    return mayFollow() ? role.onAppendEntries(header, append) : role;
  }

  @Override
  public Role onAppendReply(AppendReply reply) {
    return role instanceof Leader leader ? leader.onAppendReply(from(), reply) : role;
  }

  @Override
  public Role onHeartbeat(Heartbeat heartbeat) {
    if (!mayFollow()) {
      role.subsystems.copy.ignore(heartbeat);
      return role;
    }
    return role.onHeartbeat(header, heartbeat);
  }

  @Override
  public Role onHeartbeatReply(HeartbeatReply reply) {
    return role instanceof Leader leader ? leader.onHeartbeatReply(header, reply) : role;
  }

  @Override
  public Role onFlushNotice(FlushNotice notice) {
    return role instanceof Follower follower ? follower.onFlushNotice(notice) : role;
  }

  @Override
  public Role onOutvoted(Outvoted ignored) {
    return role;
  }

  /** A {@code WakeUp} needs no handler, because its arrival has already woken the member. */
  @Override
  public Role onSleep(AboutSleep message) {
    if (message instanceof Sleep sleep && role instanceof Follower follower) {
      follower.onSleep(from(), sleep);
    }
    return role;
  }

  // --- snapshots

  @Override
  public Role onInstallSnapshot(InstallSnapshot install) {
    return mayFollow() ? role.onInstallSnapshot(header, install) : role;
  }

  @Override
  public Role onInstallSnapshotReply(InstallSnapshotReply reply) {
    return role instanceof Leader leader ? leader.onInstallSnapshotReply(from(), reply) : role;
  }

  /**
   * Members exchange snapshots in any role, but only a follower accepts the leader's order to fetch
   * a snapshot from another member.
   */
  @Override
  public Role onSnapshots(AboutSnapshots message) {
    if (message instanceof SnapshotWanted wanted) {
      role.subsystems.served.wanted(from(), wanted);
    } else if (message instanceof SnapshotPart part) {
      role.subsystems.fetch.on(from(), part);
    } else if (message instanceof FetchSnapshot order && role instanceof Follower && mayFollow()) {
      role.subsystems.receiver.onFetchSnapshot(from(), order);
    }
    return role;
  }

  // --- the clients of other members

  /**
   * Requests are never forwarded twice. If this member is not the leader, the sender must find the
   * leader.
   */
  @Override
  public Role onForwardProposal(ForwardProposal forward) {
    List<ClientRequest> requests = role.subsystems.forwarding.requestsOf(from(), forward);
    if (role instanceof Leader leader) {
      leader.onCommands(requests);
    } else {
      Role.refuse(requests, new Outcome.NotLeader(role.leader()));
    }
    return role;
  }

  @Override
  public Role onForwardReply(ForwardReply reply) {
    if (role instanceof Follower follower) {
      follower.onForwardReply(reply);
    } else {
      role.proposeAgain(role.subsystems.forwarding.answered(reply, refusal -> false));
    }
    return role;
  }

  /** A reply with index 0 tells the sender that this member cannot answer. */
  @Override
  public Role onReadIndexRequest(ReadIndexRequest request) {
    if (!(role instanceof Leader leader && leader.takesReadIndexRequest(from(), request))) {
      role.node.send(from(), new ReadIndexReply(role.state().term(), request.round(), 0));
    }
    return role;
  }

  @Override
  public Role onReadIndexReply(ReadIndexReply reply) {
    if (role instanceof Leader) {
      return role;
    }
    role.subsystems.lateLeader.answered(from(), reply);
    if (role instanceof Follower follower) {
      follower.onReadIndexReply(from(), reply);
    }
    return role;
  }

  // --- identity

  @Override
  public Role onIntroduction(Introduction introduction) {
    role.subsystems.peers.introduced(from(), introduction.members());
    return role;
  }

  /**
   * Handles a peer's notice that this member was removed from the group. The notice has no effect
   * if this member's own log shows that the member has been admitted again since.
   */
  @Override
  public Role onRemoved(Removed notice) {
    OwnMembership membership = role.subsystems.ownMembership;
    membership.removed(notice.committed());
    return membership.isRemoved() && (role instanceof PreCandidate || role instanceof Candidate)
        ? stepDown(from() + " says that this member was removed")
        : role;
  }

  @Override
  public Role onOtherLife(OtherLife notice) {
    StaleDiskCheck staleDisk = role.subsystems.staleDisk;
    staleDisk.remind(from());
    staleDisk.greetUnanswered(from()); // the peer may have missed this member's greeting at startup
    if (from().equals(role.leader())) {
      staleDisk.askedByLeader(from());
    }
    return role;
  }

  /** Steps down if the message shows that this member runs on an old copy of its disk. */
  @Override
  public Role onAcknowledged(Acknowledged reminder) {
    StaleDiskCheck staleDisk = role.subsystems.staleDisk;
    staleDisk.onAcknowledged(from(), reminder);
    role.subsystems.copy.onReply(from(), reminder.term());
    if (staleDisk.isOlder()) {
      return stepDown(staleDisk.reason());
    }
    return resumePreVote();
  }

  @Override
  public Role onLogEnd(LogEndReport end) {
    role.subsystems.copy.onLogEnd(from(), end);
    return resumePreVote();
  }

  /** A pre-vote that has its majority may have waited only for the message just handled. */
  private Role resumePreVote() {
    return role instanceof PreCandidate asker ? asker.promoteIfWon() : role;
  }

  /**
   * While two processes use this member's id, neither counts towards a majority, so the member
   * steps down.
   */
  @Override
  public Role onNamesakes(AboutNamesakes message) {
    DuplicateProcesses duplicates = role.subsystems.duplicates;
    duplicates.on(from(), message);
    if (duplicates.mustStop()) {
      return role.become(
          Dismissed.asDuplicate(role.subsystems), "the group keeps another process with this id");
    }
    return duplicates.isShared() ? stepDown(duplicates.reason()) : role;
  }

  private Role stepDown(String reason) {
    return role instanceof Follower ? role : role.become(new Follower(role.subsystems), reason);
  }
}
