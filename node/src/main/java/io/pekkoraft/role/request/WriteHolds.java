package io.pekkoraft.role.request;

import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.role.context.RoleSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Briefly holds back a leader's commands, so that several groups can be backed up at one consistent
 * point in time. Each request to hold the commands back is called a <em>hold</em>, and has an id.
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

  /**
   * Ends this hold, and returns the waiting requests in order. Returns an empty list if another
   * hold is still active.
   */
  public List<ClientRequest> end(long id) {
    ids.remove(id);
    return ids.isEmpty() ? endAll() : List.of();
  }

  /** Ends all holds, and returns the waiting requests in order. */
  public List<ClientRequest> endAll() {
    ids.clear();
    return held.aborted("");
  }
}
