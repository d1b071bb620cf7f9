package io.pekkoraft.testkit.picture;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.state.NodeState;
import java.util.Arrays;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The state of one member, as a {@code Picture} shows it: its process, its role, its log and its
 * disk.
 */
@InternalApi
public final class MemberRow {
  /**
   * The names of the row's fields. The scripts of the picture's HTML page depend on these names.
   */
  static final List<String> FIELDS =
      List.of(
          "process",
          "role",
          "term",
          "vote",
          "leader",
          "last",
          "commit",
          "applied",
          "snapshot",
          "disk last",
          "disk term",
          "disk vote",
          "disk",
          "acts",
          "behind");

  private final List<String> fields;
  private final @Nullable Object[] values;
  private @Nullable NodeId leader;

  /**
   * The log position that {@code lastInWords} describes. The text is cached, because a row is
   * filled after every event.
   */
  private @Nullable LogPosition last;

  private @Nullable String lastInWords;

  MemberRow(List<String> fields) {
    this.fields = fields;
    this.values = new @Nullable Object[fields.size()];
  }

  /** Returns one value for each field. The array is reused. */
  @Nullable Object[] values() {
    return values;
  }

  /**
   * @param known the leader that the member knows, or null if it knows none
   */
  public void leaderKnown(@Nullable NodeId known) {
    leader = known;
  }

  public void process(boolean running, boolean paused) {
    set("process", !running ? "down" : paused ? "paused" : "runs");
  }

  public void member(RaftStatus.Role role, NodeState state) {
    LogPosition end = state.log().last();
    if (!end.equals(last)) {
      last = end;
      lastInWords = end.toString();
    }
    set("role", role.name());
    set("term", state.term());
    set("vote", name(state.votedFor()));
    set("leader", name(leader));
    set("last", lastInWords);
    set("commit", state.commitIndex());
    set("snapshot", state.snapshotIndex());
  }

  /** Clears the member's fields, because no member runs on this machine. */
  public void noMember() {
    Arrays.fill(values, fields.indexOf("role"), fields.indexOf("snapshot") + 1, null);
  }

  /**
   * @param lastIndex the last index on the disk. Both this and {@code hardState} are null if the
   *     disk's content is unknown
   * @param trouble the disk's fault, or an empty string
   */
  public void disk(@Nullable Long lastIndex, @Nullable HardState hardState, String trouble) {
    set("disk last", lastIndex);
    set("disk term", hardState == null ? null : (Long) hardState.term());
    set("disk vote", hardState == null ? null : name(hardState.votedFor()));
    set("disk", trouble);
  }

  /**
   * Sets a field by its name. Other classes call this for fields that only one of the two
   * simulators (protocol or full-stack) provides.
   */
  public void set(String field, @Nullable Object value) {
    values[fields.indexOf(field)] = value;
  }

  private static @Nullable String name(@Nullable NodeId node) {
    return node == null ? null : node.value();
  }
}
