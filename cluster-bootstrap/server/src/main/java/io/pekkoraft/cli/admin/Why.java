package io.pekkoraft.cli.admin;

import io.pekkoraft.server.members.WhyBody;
import java.util.List;

/** A member's {@link io.pekkoraft.api.Explanation}, in words. */
public record Why(
    String node,
    String summary,
    List<String> members,
    List<String> requests,
    List<Event> refusedVotes,
    List<Event> changes) {

  /** Something that has happened, perhaps several times in a row. */
  public record Event(double secondsAgo, long times, String what) {
    private static Event of(JsonFields json) {
      return new Event(
          json.decimal(WhyBody.AGO), json.number(WhyBody.TIMES), json.text(WhyBody.WHAT));
    }
  }

  static Why of(JsonFields json) {
    String node = json.require("node").text("node");
    return new Why(
        node,
        json.has(WhyBody.SUMMARY)
            ? json.text(WhyBody.SUMMARY)
            : node + " has not started yet: " + json.text("reason"),
        json.texts(WhyBody.MEMBERS),
        json.texts(WhyBody.REQUESTS),
        json.objects(WhyBody.VOTES, Event::of),
        json.objects(WhyBody.CHANGES, Event::of));
  }
}
