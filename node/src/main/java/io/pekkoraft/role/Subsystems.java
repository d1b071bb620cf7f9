package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.CheckedState.Finding;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.apply.ResultCheck;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodeIdentity;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.role.identity.CopiedDisk;
import io.pekkoraft.role.identity.DuplicateProcesses;
import io.pekkoraft.role.identity.OwnMembership;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.role.identity.StaleDiskCheck;
import io.pekkoraft.role.leadership.ElectionRounds;
import io.pekkoraft.role.leadership.LateLeaderWatch;
import io.pekkoraft.role.leadership.LeaderStickiness;
import io.pekkoraft.role.membership.Autopilot;
import io.pekkoraft.role.read.Reads;
import io.pekkoraft.role.request.ForwardReplies;
import io.pekkoraft.role.request.Forwarding;
import io.pekkoraft.role.request.HeldRequests;
import io.pekkoraft.role.request.PendingRequests;
import io.pekkoraft.role.snapshot.ArrivingParts;
import io.pekkoraft.role.snapshot.LogCompaction;
import io.pekkoraft.role.snapshot.ServedSnapshots;
import io.pekkoraft.role.snapshot.SnapshotFetch;
import io.pekkoraft.role.snapshot.SnapshotReceiver;
import io.pekkoraft.role.snapshot.StallDetector;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import org.apache.pekko.annotation.InternalApi;

/**
 * Creates and connects the components of a member that outlive a role, and distributes events that
 * concern several of them. Only the roles use this class. Each component receives its collaborators
 * through its constructor, and depends only on its own package and lower layers.
 */
@InternalApi
public final class Subsystems {
  private final NodePorts ports;
  final NodeContext node;

  final PeerCheck peers;
  final DuplicateProcesses duplicates;
  final StaleDiskCheck staleDisk;
  final CopiedDisk copy;
  final OwnMembership ownMembership;

  final PendingRequests requests = new PendingRequests();
  final HeldRequests held;
  final ForwardReplies replies;
  final Forwarding forwarding;

  final Applying applying;
  final ResultCheck results;

  final LogCompaction compaction;
  final StallDetector stalls;
  final SnapshotFetch fetch;
  final SnapshotReceiver receiver;
  final ServedSnapshots served;

  final LeaderStickiness stickiness;
  final ElectionRounds rounds;
  final LateLeaderWatch lateLeader;
  final Reads reads;
  final Autopilot autopilot;
  final Sleeping sleeping;
  final Absences absences;

  public Subsystems(NodeIdentity identity, RoleSettings settings, NodePorts ports) {
    this.ports = ports;
    node = new NodeContext(identity, settings, ports);

    peers = new PeerCheck(node, ports);
    duplicates = peers.duplicates();
    staleDisk = peers.staleDisk();
    copy = new CopiedDisk(node, ports.origin(), staleDisk);
    ownMembership = new OwnMembership(node, duplicates);

    held = new HeldRequests(settings);
    replies = new ForwardReplies(ports, settings.maxAppendBytes());
    forwarding = new Forwarding(node, requests.forwards(), replies);

    applying = new Applying(node, ports, requests);
    results = new ResultCheck(node, ports, applying, requests.forwards());

    compaction = new LogCompaction(node, ports, applying);
    applying.listen(compaction);
    stalls = new StallDetector(node, applying, compaction);
    ArrivingParts arriving = new ArrivingParts(ports);
    fetch = new SnapshotFetch(node, peers, applying, arriving);
    receiver =
        new SnapshotReceiver(node, requests.forwards(), applying, compaction, fetch, arriving);
    served = new ServedSnapshots(node, compaction, stalls);

    stickiness = new LeaderStickiness(node, settings.electionTimeoutNanos());
    rounds = new ElectionRounds(node);
    lateLeader =
        new LateLeaderWatch(node, () -> ownMembership.mayStand() && stalls.canVoteInTime());
    reads = new Reads(node, ports, applying, applying.results());
    autopilot = new Autopilot(node);
    sleeping = new Sleeping(node, reads);
    absences = new Absences(node);
  }

  public NodeContext node() {
    return node;
  }

  public Applying applying() {
    return applying;
  }

  public LeaderStickiness stickiness() {
    return stickiness;
  }

  public ElectionRounds rounds() {
    return rounds;
  }

  public StallDetector stalls() {
    return stalls;
  }

  /**
   * Returns whether a check of the state machine's health is pending. The member must stay awake
   * until that check has run.
   */
  boolean awaitsStateCheck() {
    return ports.awaitsStateCheck() || compaction.budget().isUnwritable();
  }

  /**
   * Explains why no correct snapshot of the state can be written, or returns {@link Finding#NONE}.
   * This problem must not make a member unready. A non-voter therefore does not report it, because
   * the health check treats a non-voter with any problem as not ready.
   */
  Finding stateTrouble() {
    if (!node.state().configuration().isVoter(node.self())) {
      return Finding.NONE;
    }
    String unwritable = compaction.budget().trouble();
    return unwritable.isEmpty() ? ports.stateFinding() : new Finding(unwritable, true);
  }

  /** Explains why this node is not a member. Returns an empty string if it is one. */
  public String noMember() {
    return ownMembership.reason(fetch.isUnderWay());
  }

  /**
   * Initializes the subsystems with the state that was read from disk.
   *
   * @param fresh true if this member has never stored anything
   */
  void recovered(NodeState recovered, boolean fresh) {
    node.recovered(recovered);
    staleDisk.recovered(fresh);
    compaction.retention().startsAt(recovered.log().firstIndex());
    applying.restored(recovered.snapshotIndex());
    node.observer().membersChanged(recovered.configuration());
    stickiness.recovered();
    SnapshotDescriptor snapshot = recovered.snapshot();
    if (snapshot != null) {
      ports.restore(snapshot);
    }
  }

  /** Records a newer term. */
  void advanceTerm(long term) {
    node.record(new RaftEvent.TermAdvanced(term));
    requests.forwards().termOver(node.contact().matchedIndex());
  }

  /** Called when the write in flight has become durable. */
  void persisted(long ticket) {
    node.persisted(ticket);
    stalls.writeEnds();
    staleDisk.persisted();
    compaction.compactIfReady();
    if (applying.storeCommitWaits()) {
      compaction.takeIfFull();
    }
  }

  /**
   * Called after each message. Runs the checks that are due, sends the handler's messages, and
   * starts the next disk write.
   */
  void handlerReturned() {
    replies.leave();
    if (!node.hasFailed()) {
      duplicates.check();
      copy.trustIfCaughtUpWith(node.contact().leaderOf(node.state().term()));
      fetch.check();
      applying.check(fetch.hasWillingSource());
      results.check();
      if (applying.storeCommitWaits() && stalls.diskHangs()) {
        compaction.refuse(stalls.trouble());
      }
      reads.proceed();
      if (node.flush()) {
        stalls.writeBegins();
      }
    }
    ports.handlerReturned();
  }

  /** Completes all pending requests after a failure, and stops sending and writing. */
  void failed(String reason) {
    node.fail();
    absences.leave();
    held.failed(reason, new Outcome.MemberFailed(reason));
    requests.failAll(new Outcome.Indeterminate("this node failed: " + reason));
    reads.refuseAll(new Outcome.MemberFailed(reason));
    compaction.refuse(reason);
    replies.leave();
  }

  /** Called when the member's actor has stopped. */
  void stopped() {
    held.failed(Refusals.MEMBER_HAS_STOPPED.reason(), Refusals.MEMBER_HAS_STOPPED);
    replies.stopWaiting();
    absences.leave();
  }
}
