package io.pekkoraft.cli.admin;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group, as reported by one member.
 *
 * @param changing true during a change of the voters
 * @param autopilot a description of the autopilot's current activity; may be empty
 */
public record Membership(List<Entry> members, boolean changing, String autopilot) {

  /** A member's role in the group. */
  public enum Part {
    LEADS,
    VOTES,
    WITNESS,
    LEARNS,
    LEAVES
  }

  /**
   * @param address the Artery address; empty if the member has not joined yet
   * @param progress the member's replication progress; null unless the leader reported this
   *     membership
   */
  public record Entry(String id, Part part, String address, @Nullable Progress progress) {}

  /**
   * A member's replication progress, as the leader sees it.
   *
   * @param lacks the number of log entries that the member has not acknowledged
   * @param snapshotBytes the remaining bytes of a snapshot that is being sent to the member
   */
  public record Progress(boolean answers, long lacks, long snapshotBytes) {
    public String inWords() {
      if (!answers) {
        return "no answer";
      }
      if (snapshotBytes > 0) {
        return "lacks " + ((snapshotBytes + (1 << 20) - 1) >> 20) + " MiB";
      }
      return lacks == 0 ? "has all" : "lacks " + lacks + (lacks == 1 ? " entry" : " entries");
    }
  }

  static Membership of(JsonFields json) {
    return new Membership(
        json.require("members").objects("members", Membership::entry),
        json.flag("changing"),
        json.text("autopilot"));
  }

  private static Entry entry(JsonFields json) {
    return new Entry(
        json.text("id"),
        part(json),
        json.text("address"),
        json.has("answers")
            ? new Progress(json.flag("answers"), json.number("lacks"), json.number("snapshotBytes"))
            : null);
  }

  private static Part part(JsonFields json) {
    if (json.flag("leads")) {
      return Part.LEADS;
    }
    if (json.flag("leaves")) {
      return Part.LEAVES;
    }
    if (!json.flag("votes")) {
      return Part.LEARNS;
    }
    return json.flag("witness") ? Part.WITNESS : Part.VOTES;
  }

  public Optional<Entry> member(String id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }
}
