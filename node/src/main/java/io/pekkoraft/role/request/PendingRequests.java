package io.pekkoraft.role.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The requests that this member has appended as the leader, or forwarded to the leader. An appended
 * request is answered with the result of its own entry, or as indeterminate when this member stops
 * leading. It never gets the result of another entry that took its index.
 */
public final class PendingRequests {
  private record Appended(long index, ClientRequest request) {}

  private final Deque<Appended> appended = new ArrayDeque<>();
  private final Placements placements = new Placements();
  private final Forwards forwards = new Forwards();

  /** Returns the local requests that this member has forwarded. */
  public Forwards forwards() {
    return forwards;
  }

  /** Returns the log positions of the requests that peers have forwarded to this leader. */
  public Placements placements() {
    return placements;
  }

  public void appended(long index, ClientRequest request) {
    appended.add(new Appended(index, request));
    if (request instanceof ForwardedRequest forwarded) {
      placements.add(forwarded, index);
    }
  }

  /** Returns the index of a pending appended request, or 0 for any other request. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public long indexOf(ClientRequest request) {
    for (Appended pending : appended) {
      if (pending.request() == request) {
        return pending.index();
      }
    }
    return 0;
  }

  /**
   * Removes and returns the request of each committed entry, with null for an entry that has none.
   */
  public List<@Nullable ClientRequest> take(List<LogEntry> entries) {
    List<@Nullable ClientRequest> requests = new ArrayList<>(entries.size());
    for (LogEntry entry : entries) {
      ClientRequest forwarded = forwards.committed(entry);
      Appended first = appended.peekFirst();
      if (first != null && first.index() == entry.index()) {
        requests.add(first.request());
        appended.removeFirst();
      } else {
        requests.add(forwarded);
      }
    }
    return requests;
  }

  /**
   * Completes the appended requests as indeterminate, because the next leader may or may not commit
   * them.
   */
  public void leadershipLost(String reason) {
    appended.forEach(pending -> pending.request().complete(new Outcome.Indeterminate(reason)));
    appended.clear();
    placements.clear();
  }

  public void failAll(Outcome outcome) {
    appended.forEach(pending -> pending.request().complete(outcome));
    appended.clear();
    forwards.failAll(outcome);
  }
}
