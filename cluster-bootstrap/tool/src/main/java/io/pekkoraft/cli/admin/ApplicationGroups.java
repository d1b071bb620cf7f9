package io.pekkoraft.cli.admin;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The groups that a membership change affects, across all processes of an application. If the
 * journal places its partitions on nodes automatically, the partitions are left out, because only
 * the automatic placement may change their members.
 */
public final class ApplicationGroups {
  private final ProcessGroups asked;
  private final Map<String, Group> elsewhere;
  private final List<String> silent;
  private final List<String> idle;

  /** A process that takes part in the journal's placement, or {@link #asked} if there is none. */
  private final ProcessGroups placing;

  /**
   * @param asked the process that the user named
   * @param elsewhere the groups that run only in other processes
   */
  ApplicationGroups(
      ProcessGroups asked, Map<String, Group> elsewhere, List<String> silent, List<String> idle) {
    this.asked = asked;
    this.elsewhere = elsewhere;
    this.silent = silent;
    this.idle = idle;
    this.placing = asked.placementGroup().isPresent() ? asked : placingElsewhere().orElse(asked);
  }

  private Optional<ProcessGroups> placingElsewhere() {
    return elsewhere.entrySet().stream()
        .filter(group -> group.getKey().endsWith(ProcessGroups.PLACEMENT_SUFFIX))
        .map(group -> group.getValue().survey())
        .map(survey -> survey.leaderFirst().stream().findFirst().orElseThrow(survey::noAnswer))
        .map(asked::at)
        .filter(process -> process.placementGroup().isPresent())
        .findFirst();
  }

  public ProcessGroups asked() {
    return asked;
  }

  /** Returns the addresses of the processes that did not report their groups. */
  public List<String> silent() {
    return silent;
  }

  /** Returns the groups that exist on disk but are not running in any process. */
  public List<String> idle() {
    return idle;
  }

  public boolean hasPlacement() {
    return placing.placementGroup().isPresent();
  }

  /** Returns the journal's storage nodes; empty if every member stores the whole journal. */
  public Optional<StorageNodes> storageNodes() {
    return placing.storageNodes();
  }

  /**
   * Returns the groups to add a member to. They include the group that manages the journal's
   * placement, and the groups that run in the process that the user named.
   */
  public Map<String, Group> toJoin() {
    Map<String, Group> groups = new LinkedHashMap<>(elsewhere);
    groups.keySet().retainAll(placing.placementGroup().stream().toList());
    groups.putAll(unplaced(asked.unplaced()));
    return groups;
  }

  /**
   * Returns the groups to remove a member from. First come the groups that run only in other
   * processes, if they contain the member or do not answer. The groups of {@link #toJoin} follow.
   */
  public Map<String, Group> toLeave(String id) {
    Map<String, Group> groups = unplaced(elsewhere);
    Map<String, Boolean> mayHave =
        ProcessGroups.inEach(groups, (name, group) -> mayHave(id, group.survey()));
    groups.keySet().removeIf(name -> !mayHave.getOrDefault(name, true));
    groups.putAll(toJoin());
    return groups;
  }

  private static boolean mayHave(String id, Survey survey) {
    return survey.answering().isEmpty()
        || survey.members().flatMap(all -> all.member(id)).isPresent();
  }

  private Map<String, Group> unplaced(Map<String, Group> groups) {
    String placement = placing.placementGroup().orElse("");
    Map<String, Group> left = new LinkedHashMap<>(groups);
    left.keySet().removeIf(name -> ProcessGroups.placementGroupOf(name).equals(placement));
    return left;
  }
}
