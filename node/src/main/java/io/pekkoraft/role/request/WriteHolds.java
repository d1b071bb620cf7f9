package io.pekkoraft.role.request;

import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.role.context.RoleSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Briefly holds back a leader's commands, so that several groups can be backed up at one consistent
 * point in time.
 */
public final class WriteHolds {
  private final Set<Long> ids = new HashSet<>();
  private final HeldRequests held;

  public WriteHolds(RoleSettings settings) {
    this.held = new HeldRequests(settings);
  }

  public void begin(long id) {
    ids.add(id);
  }

  /** Queues the requests if a hold is active, and returns whether it did so. */
  public boolean holds(List<ClientRequest> requests) {
    if (!ids.isEmpty()) {
      held.hold(requests);
    }
    return !ids.isEmpty();
  }

  /** Returns the waiting requests in their order, unless another hold is still in force. */
  public List<ClientRequest> end(long id) {
    ids.remove(id);
    return ids.isEmpty() ? endAll() : List.of();
  }

  /** Returns the waiting requests in their order. */
  public List<ClientRequest> endAll() {
    ids.clear();
    return held.aborted("");
  }
}
