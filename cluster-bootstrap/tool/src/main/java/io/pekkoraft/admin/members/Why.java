package io.pekkoraft.admin.members;

import io.pekkoraft.api.Explanation;
import java.util.List;

/**
 * A member's {@link Explanation} as readable text. The components are the fields of the response to
 * {@code GET /why}.
 */
public record Why(
    String node,
    String summary,
    List<String> members,
    List<String> requests,
    List<Event> refusedVotes,
    List<Event> changes) {

  /** An event, with the time since it last occurred and the number of its occurrences. */
  public record Event(double secondsAgo, long times, String what) {}

  public static Why of(Explanation why) {
    return new Why(
        why.status().node().value(),
        why.summary(),
        why.members(),
        why.requests(),
        events(why.votes()),
        events(why.changes()));
  }

  private static List<Event> events(List<Explanation.Change> changes) {
    return changes.stream()
        .map(one -> new Event(one.ago().toMillis() / 1000.0, one.times(), one.what()))
        .toList();
  }
}
