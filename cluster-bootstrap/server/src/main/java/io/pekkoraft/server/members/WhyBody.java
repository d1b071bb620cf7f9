package io.pekkoraft.server.members;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.Explanation.Change;
import java.util.List;
import java.util.Map;

/** The JSON body of {@code GET /why}, which explains the state of a member. */
public final class WhyBody {
  public static final String SUMMARY = "summary";
  public static final String MEMBERS = "members";
  public static final String REQUESTS = "requests";
  public static final String VOTES = "refusedVotes";
  public static final String CHANGES = "changes";
  public static final String WHAT = "what";
  public static final String TIMES = "times";
  public static final String AGO = "secondsAgo";

  private WhyBody() {}

  public static Map<String, Object> of(Explanation why) {
    return Map.of(
        "node",
        why.status().node().value(),
        SUMMARY,
        why.summary(),
        MEMBERS,
        why.members(),
        REQUESTS,
        why.requests(),
        VOTES,
        changes(why.votes()),
        CHANGES,
        changes(why.changes()));
  }

  private static List<Map<String, Object>> changes(List<Change> changes) {
    return changes.stream()
        .map(
            change ->
                Map.<String, Object>of(
                    AGO,
                    change.ago().toMillis() / 1000.0,
                    TIMES,
                    change.times(),
                    WHAT,
                    change.what()))
        .toList();
  }
}
