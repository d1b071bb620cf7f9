package io.pekkoraft.persistence;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.UnloadRule;

/**
 * Which journal to open, and what it must hold.
 *
 * @param founded whose journal it has to be. Group, node, node incarnation and the ids and
 *     incarnations of the voters must be those it was founded with; addresses may have changed
 * @param mayFound whether an empty journal may be founded now: true only when the group is being
 *     formed, or this member is being admitted
 * @param journalPlugin configuration path of the journal plug-in; empty for the actor system's
 *     default
 * @param snapshotPlugin configuration path of the snapshot-store plug-in; empty for the default
 * @param unloading which commands a start leaves in the journal
 * @param followsDeleted true if a group of this name was deleted from this journal: the id then has
 *     the node's incarnation in it even if the node is a founder
 */
public record JournalSettings(
    Founded founded,
    boolean mayFound,
    String journalPlugin,
    String snapshotPlugin,
    UnloadRule unloading,
    boolean followsDeleted) {

  private static final String PREFIX = "pekko-raft|";

  /** Of a group whose name was never deleted. */
  public JournalSettings(
      Founded founded,
      boolean mayFound,
      String journalPlugin,
      String snapshotPlugin,
      UnloadRule unloading) {
    this(founded, mayFound, journalPlugin, snapshotPlugin, unloading, false);
  }

  /** A start gives all commands. */
  public JournalSettings(
      Founded founded, boolean mayFound, String journalPlugin, String snapshotPlugin) {
    this(founded, mayFound, journalPlugin, snapshotPlugin, UnloadRule.NEVER);
  }

  /** The id of a founder's log; no name can hold a bar. */
  public static String persistenceId(GroupIdentity group, NodeId node) {
    return PREFIX + group.cluster() + "|" + group.group() + "|" + node.value();
  }

  /**
   * The id of a log. That of a member that came later, perhaps in the place of one of its name, has
   * its incarnation in it: so neither finds the other's log.
   */
  public static String persistenceId(Founded founded) {
    return founded.configuration().has(founded.node(), founded.nodeIncarnation())
        ? persistenceId(founded.group(), founded.node())
        : idWithIncarnation(founded);
  }

  static String idWithIncarnation(Founded founded) {
    return persistenceId(founded.group(), founded.node()) + suffix(founded.nodeIncarnation());
  }

  /** What tells the ids of a member that came later; no name can hold a number sign. */
  public static String suffix(long incarnation) {
    return String.format("#%016x", incarnation);
  }

  /** Whether an id is of this library, and not of an application's own persistent actor. */
  public static boolean isOfGroup(String id) {
    return id.startsWith(PREFIX);
  }

  /** Whether an id is one that {@link #persistenceId(Founded)} makes. */
  public static boolean isPersistenceId(String id) {
    return id.startsWith(PREFIX) && id.chars().filter(c -> c == '|').count() == 3;
  }

  /** The group's name in an id that {@link #isPersistenceId} accepts. */
  public static String groupOf(String id) {
    int cluster = id.indexOf('|', PREFIX.length());
    return id.substring(cluster + 1, id.indexOf('|', cluster + 1));
  }

  String persistenceId() {
    return followsDeleted ? idWithIncarnation(founded) : persistenceId(founded);
  }
}
