package io.pekkoraft.role;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand.Timeout;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * A member that no longer acknowledges, votes or leads. The cause is a storage failure, a fatal
 * error in the process, or a violated invariant.
 *
 * <p>Entered from any role. This role ends only with a restart, at which the member reads and
 * verifies its stored log again.
 */
@InternalApi
public final class Failed extends Role {
  private final String reason;
  private final Throwable cause;

  Failed(Subsystems subsystems, String reason, Throwable cause) {
    super(subsystems);
    this.reason = reason;
    this.cause = cause;
  }

  @Override
  public RaftStatus.Role kind() {
    return RaftStatus.Role.FAILED;
  }

  @Override
  Role enter() {

    node.cancel(Timeout.ELECTION);
    node.cancel(Timeout.HEARTBEAT);
    node.cancel(Timeout.TRANSFER);
    subsystems.failed(reason);
    node.observer().failed(reason, cause);
    return this;
  }

  @Override
  boolean participates() {
    return false;
  }

  @Override
  void onRequests(List<ClientRequest> requests) {
    refuse(requests, new Outcome.MemberFailed(reason));
  }

  @Override
  String reason() {
    return reason;
  }
}
