package io.pekkoraft.role.request;

import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.role.context.RoleSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps a leader's commands out of its log for a moment, so that several groups can be backed up in
 * the state that they had at one time.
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

  /** Keeps the requests and returns true, unless no hold is in force. */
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
