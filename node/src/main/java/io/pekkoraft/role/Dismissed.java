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
 * A member that has lost what it had acknowledged, or that has to stop because a duplicate process
 * stays. It handles no more messages of peers, and waits until this fact is on its disk: from then
 * on no restart lets it take part.
 *
 * <p>From {@link Follower}, or from any role beside a duplicate process. Next: {@link Failed}.
 */
@InternalApi
public final class Dismissed extends Role {
  private final RuntimeException why;

  private Dismissed(Subsystems subsystems, RuntimeException why) {
    super(subsystems);
    this.why = why;
  }

  static Dismissed withLostLog(Subsystems subsystems) {
    return new Dismissed(subsystems, Readmission.ofLostLog());
  }

  static Dismissed besideAnother(Subsystems subsystems) {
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
    return node.durableHardState().needsReadmission() ? fail(reason(), why) : this;
  }

  @Override
  void onRequests(List<ClientRequest> requests) {
    refuse(requests, new Outcome.MemberFailed(reason()));
  }

  @Override
  String reason() {
    return String.valueOf(why.getMessage());
  }
}
