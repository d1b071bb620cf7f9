package io.pekkoraft.role;

import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.HoldWrites;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.role.snapshot.NoRoomException;
import java.util.ArrayList;
import java.util.List;

/**
 * Routes each message of the member's actor to its handler. Messages that all roles handle alike go
 * directly to a subsystem. Each method returns the role that handles the next message.
 */
record CommandDispatch(Role role, Subsystems subsystems) implements NodeCommand.Visitor<Role> {

  // --- peers and timers

  @Override
  public Role onEnvelope(Envelope envelope) {
    return role.onEnvelope(envelope);
  }

  @Override
  public Role onTimeout(Timeout timeout) {
    return role.onTimeout(timeout);
  }

  @Override
  public Role onConnectionClosed(NodeCommand.ConnectionClosed closed) {
    if (role instanceof Follower follower) {
      follower.onConnectionClosed(closed.peer());
    }
    return role;
  }

  /**
   * Does nothing. The only purpose of this message is to wake the member, and {@link Sleeping} has
   * already done that.
   */
  @Override
  public Role onContactChanged(NodeCommand.ContactChanged changed) {
    return role;
  }

  @Override
  public Role onSaidElsewhere(NodeCommand.SaidElsewhere said) {
    if (role.hearsPeers()) {
      subsystems.peers.saidElsewhere(said);
    }
    return role;
  }

  // --- log storage

  @Override
  public Role onRecovered(NodeCommand.Recovered recovered) {
    if (role instanceof Recovering recovering) {
      return recovering.onRecovered(recovered);
    }
    return hasFailed() ? role : role.alarm("the log was recovered twice");
  }

  @Override
  public Role onPersisted(NodeCommand.Persisted persisted) {
    if (!role.participates()) {
      return role;
    }
    subsystems.persisted(persisted.ticket());
    return role.onDurable();
  }

  @Override
  public Role onStorageFailed(NodeCommand.StorageFailed failed) {
    if (hasFailed()) {
      return role;
    }
    if (failed.cause() instanceof NoRoomException noRoom) {
      subsystems.receiver.onNoRoom(noRoom);
      return role;
    }
    return role.fail("storage failed: " + failed.cause().getMessage(), failed.cause());
  }

  @Override
  public Role onLogRead(NodeCommand.LogRead read) {
    if (role instanceof Leader leader) {
      leader.parts.replication.onLogRead(read);
    }
    if (role.participates()) {
      subsystems.applying.read(read);
    }
    return role;
  }

  // --- the state machine

  @Override
  public Role onApplied(NodeCommand.Applied applied) {
    if (!hasFailed()) {
      subsystems.applying.applied(applied);
      subsystems.results.applied(applied);
    }
    if (role instanceof Leader leader) {
      leader.onApplied(applied);
    }
    return role;
  }

  /**
   * Handles a failure of the state machine. The whole member fails only if the error is fatal,
   * because a member can still vote and replicate without its state machine.
   */
  @Override
  public Role onStateMachineFailed(NodeCommand.StateMachineFailed failed) {
    if (hasFailed()) {
      return role;
    }
    if (UserCode.isFatal(failed.cause())) {
      return role.fail(
          "the state machine failed at entry " + failed.index() + ": " + failed.cause(),
          failed.cause());
    }
    subsystems.applying.threw(failed.index(), failed.part(), failed.cause());
    return role;
  }

  // --- snapshots

  @Override
  public Role onTakeSnapshot(NodeCommand.TakeSnapshot take) {
    if (role.participates()) {
      subsystems.compaction.take(take);
    } else {
      take.refused().accept(role.reason());
    }
    return role;
  }

  @Override
  public Role onSnapshotTaken(NodeCommand.SnapshotTaken taken) {
    if (!hasFailed()) {
      subsystems.compaction.taken(taken);
    }
    return role;
  }

  @Override
  public Role onSnapshotNotTaken(NodeCommand.SnapshotNotTaken notTaken) {
    if (!hasFailed()) {
      subsystems.compaction.notTaken(notTaken.cause());
    }
    return role;
  }

  @Override
  public Role onSnapshotPartRead(NodeCommand.SnapshotPartRead read) {
    subsystems.served.read(read);
    return role;
  }

  @Override
  public Role onSnapshotPartStored(NodeCommand.SnapshotPartStored stored) {
    subsystems.receiver.onPartStored(stored, role instanceof Follower ? role.leader() : null);
    if (role instanceof Leader leader && stored.complete()) {
      leader.parts.fromLearners.fetched(stored.snapshot());
    }
    return role;
  }

  // --- clients and operators

  /**
   * Passes the requests to the role. If this member's state machine has stopped at a command, an
   * operator may ask to skip that command. Such a request is rejected here if the cause was a
   * transient error of this member, because the leader would not know that.
   */
  @Override
  public Role onProposals(NodeCommand.Proposals proposals) {
    List<ClientRequest> requests = proposals.requests();
    if (subsystems.applying.stopped() != null) {
      requests = new ArrayList<>(requests);
      requests.removeIf(subsystems.applying::rejectsSkip);
    }
    role.onRequests(requests);
    return role;
  }

  @Override
  public Role onTransferLeadership(NodeCommand.TransferLeadership transfer) {
    if (role instanceof Leader leader) {
      leader.parts.transfer.asked(transfer);
    } else {
      transfer.replyTo().accept(new TransferOutcome.NotLeader(role.leader()));
    }
    return role;
  }

  @Override
  public Role onHoldWrites(HoldWrites hold) {
    hold.lastIndex().accept(role instanceof Leader leader ? leader.onHoldWrites(hold) : 0);
    return role;
  }

  @Override
  public Role onGetStatus(NodeCommand.GetStatus get) {
    get.replyTo().accept(new StatusReport(role, subsystems).status());
    return role;
  }

  @Override
  public Role onGetFitFollowers(NodeCommand.GetFitFollowers get) {
    get.replyTo().accept(new StatusReport(role, subsystems).fitNanos());
    return role;
  }

  @Override
  public Role onExplain(NodeCommand.Explain asked) {
    asked.replyTo().accept(new StatusReport(role, subsystems).explain(asked.requests()));
    return role;
  }

  private boolean hasFailed() {
    return role instanceof Failed;
  }
}
