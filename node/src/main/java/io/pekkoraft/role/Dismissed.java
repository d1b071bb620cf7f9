package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.role.identity.DuplicateProcessException;
import io.pekkoraft.state.RaftEvent;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * A member that must stop taking part, because it has lost data that it had acknowledged, or
 * because two processes use its node id and the other one was chosen to stay. The member ignores
 * its peers. Before it fails, it waits until its dismissal is recorded on disk, so that a restart
 * cannot undo the dismissal.
 *
 * <p>Entered from {@link Follower} after a data loss, or from any role if the process is a
 * duplicate. Becomes {@link Failed}.
 */
@InternalApi
public final class Dismissed extends Role {
  private final RuntimeException cause;

  private Dismissed(Subsystems subsystems, RuntimeException cause) {
    super(subsystems);
    this.cause = cause;
  }

  static Dismissed withLostLog(Subsystems subsystems) {
    return new Dismissed(subsystems, Readmission.ofLostLog());
  }

  static Dismissed asDuplicate(Subsystems subsystems) {
    return new Dismissed(subsystems, new DuplicateProcessException(subsystems.node.self()));
  }

  @Override
  public RaftStatus.Role kind() {
    return RaftStatus.Role.FAILED;
  }

  @Override
  Role enter() {
    node.dropMessages();
    node.cancel(Timeout.ELECTION);
    node.record(new RaftEvent.ReadmissionNeeded());
    return this;
  }

  @Override
  boolean hearsPeers() {
    return false;
  }

  @Override
  Role onDurable() {
    return node.durableHardState().needsReadmission() ? fail(reason(), cause) : this;
  }

  @Override
  void onRequests(List<ClientRequest> requests) {
    refuse(requests, new Outcome.MemberFailed(reason()));
  }

  @Override
  String reason() {
    return String.valueOf(cause.getMessage());
  }
}
