package io.pekkoraft.role;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.state.LogRecovery;
import io.pekkoraft.state.NodeState;
import org.apache.pekko.annotation.InternalApi;

/**
 * A member that is reading its stored log. It takes no part in the group until it knows its term,
 * vote and entries.
 *
 * <p>This is the initial role. Becomes {@link Follower}, or {@link Failed} if the log cannot be
 * read.
 */
@InternalApi
public final class Recovering extends Role {

  public Recovering(Subsystems subsystems) {
    super(subsystems);
  }

  @Override
  public RaftStatus.Role kind() {
    return RaftStatus.Role.RECOVERING;
  }

  @Override
  Role enter() {
    return this;
  }

  @Override
  boolean participates() {
    return false;
  }

  Role onRecovered(NodeCommand.Recovered recovered) {
    NodeState state;
    try {
      state = LogRecovery.recover(recovered.log());
    } catch (IllegalStateException | IllegalArgumentException e) {
      return fail("the log cannot be used: " + e.getMessage(), e);
    }
    subsystems.recovered(state, recovered.log().fresh());
    subsystems.results.recovered(recovered.log());
    subsystems.staleDisk.greetAll();
    long last = state.log().lastIndex();
    return become(
        Follower.afterRecovery(subsystems),
        last == 0 ? "its log is empty" : "has read its log up to entry " + last);
  }

  @Override
  String reason() {
    return "this node is reading its log";
  }
}
