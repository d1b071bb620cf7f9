package io.pekkoraft.cluster;

import io.pekkoraft.annotation.StableApi;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * The result of adding, promoting or removing a member in all groups of a process. Each group
 * decides by itself, so the change can succeed in some and fail in others. Repeating the call is
 * always safe. {@link #toString} has one line for each group.
 *
 * @see PekkoRaft#promoteMember(String)
 */
@StableApi
@DoNotInherit
public final class MembershipReport {

  /** The outcome of the change in one group. */
  public enum Status {
    /** The change is committed. */
    CHANGED,
    /** The group already had the wanted members. */
    UNCHANGED,
    /** This call has not made the change, and the change will not take effect later. */
    NOT_DONE,
    /** The change may have been made, or may still take effect. Repeat the call to find out. */
    UNKNOWN
  }

  /** The result in one group. */
  @DoNotInherit
  public static final class GroupResult {
    private final Status status;
    private final String reason;

    GroupResult(Status status, String reason) {
      this.status = status;
      this.reason = reason;
    }

    public Status status() {
      return status;
    }

    /**
     * Whether the group has the wanted members, because this call changed them or because it
     * already had them.
     */
    public boolean isDone() {
      return status == Status.CHANGED || status == Status.UNCHANGED;
    }

    /** Returns a human-readable reason why the change is not done, or an empty string if it is. */
    public String reason() {
      return reason;
    }

    @Override
    public String toString() {
      return reason.isEmpty() ? status.name() : status + " (" + reason + ")";
    }
  }

  private final SortedMap<String, GroupResult> groups;

  MembershipReport(Map<String, GroupResult> groups) {
    this.groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
  }

  /** Whether every group has the wanted members. False if the process has no group at all. */
  public boolean isDone() {
    return !groups.isEmpty() && groups.values().stream().allMatch(GroupResult::isDone);
  }

  /** The result in each group, sorted by the group's name. */
  public Map<String, GroupResult> groups() {
    return groups;
  }

  @Override
  public String toString() {
    return groups.isEmpty()
        ? "nothing was changed: this process hosts no group"
        : groups.entrySet().stream()
            .map(group -> group.getKey() + ": " + group.getValue())
            .collect(Collectors.joining("\n"));
  }
}
