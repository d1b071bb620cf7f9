package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.identity.DuplicateProcessException;
import io.pekkoraft.state.RaftEvent;
import java.util.List;

/**
 * Has learnt that it lost what it had acknowledged, or that another process of its name stays.
 * Hears and promises nothing any more, and waits until its disk says so too: from then on no
 * restart lets it take part.
 *
 * <p>From {@link Follower}. Next: {@link Failed}.
 */
public final class Dismissed extends Role {
  private final RuntimeException why;

  private Dismissed(NodeContext node, RuntimeException why) {
    super(node);
    this.why = why;
  }

  static Dismissed withLostLog(NodeContext node) {
    return new Dismissed(node, Readmission.ofLostLog());
  }

  static Dismissed besideAnother(NodeContext node) {
    return new Dismissed(node, new DuplicateProcessException(node.self()));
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
  Role onRequests(List<ClientRequest> requests) {
    return refuse(requests, new Outcome.MemberFailed(reason()));
  }

  @Override
  public Role onTimeout(Timeout timeout) {
    return this;
  }

  @Override
  String reason() {
    return String.valueOf(why.getMessage());
  }
}
