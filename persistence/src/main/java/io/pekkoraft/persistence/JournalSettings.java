package io.pekkoraft.persistence;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.UnloadRule;

/**
 * The settings for opening a member's journal.
 *
 * @param founded the expected first event, which identifies the journal's owner. Its group, node
 *     and node incarnation, and the ids and incarnations of its voters, must match the stored first
 *     event. Addresses may differ
 * @param mayFound whether an empty journal may be initialized: true only when the group is being
 *     formed, or this member is being admitted
 * @param journalPlugin configuration path of the journal plug-in; empty for the actor system's
 *     default
 * @param snapshotPlugin configuration path of the snapshot-store plug-in; empty for the default
 * @param unloading decides which commands recovery leaves on disk
 * @param followsDeleted true if an earlier group of this name was deleted from this node's storage.
 *     The persistence id then includes the node's incarnation, even for a founder
 */
public record JournalSettings(
    Founded founded,
    boolean mayFound,
    String journalPlugin,
    String snapshotPlugin,
    UnloadRule unloading,
    boolean followsDeleted) {

  private static final String PREFIX = "pekko-raft|";

  /** Creates settings for a group that does not reuse the name of a deleted group. */
  public JournalSettings(
      Founded founded,
      boolean mayFound,
      String journalPlugin,
      String snapshotPlugin,
      UnloadRule unloading) {
    this(founded, mayFound, journalPlugin, snapshotPlugin, unloading, false);
  }

  /** Creates settings with which recovery loads all commands into the heap. */
  public JournalSettings(
      Founded founded, boolean mayFound, String journalPlugin, String snapshotPlugin) {
    this(founded, mayFound, journalPlugin, snapshotPlugin, UnloadRule.NEVER);
  }

  /** Returns the persistence id of a founder's log. Names cannot contain the separator '|'. */
  public static String persistenceId(GroupIdentity group, NodeId node) {
    return PREFIX + group.cluster() + "|" + group.group() + "|" + node.value();
  }

  /**
   * Returns the persistence id of a member's log. For a member that joined later, the id includes
   * the incarnation, so it differs from the id of an earlier member with the same name.
   */
  public static String persistenceId(Founded founded) {
    return founded.configuration().has(founded.node(), founded.nodeIncarnation())
        ? persistenceId(founded.group(), founded.node())
        : idWithIncarnation(founded);
  }

  static String idWithIncarnation(Founded founded) {
    return persistenceId(founded.group(), founded.node()) + suffix(founded.nodeIncarnation());
  }

  /**
   * Returns the suffix of the persistence id of a member that is not a founder. Names cannot
   * contain '#'.
   */
  public static String suffix(long incarnation) {
    return String.format("#%016x", incarnation);
  }

  /** Returns whether the id belongs to this library rather than to an application's actor. */
  public static boolean isOfGroup(String id) {
    return id.startsWith(PREFIX);
  }

  /** Returns whether the id has the form of {@link #persistenceId(Founded)}. */
  public static boolean isPersistenceId(String id) {
    return id.startsWith(PREFIX) && id.chars().filter(c -> c == '|').count() == 3;
  }

  /** Returns the group name in an id that {@link #isPersistenceId} accepts. */
  public static String groupOf(String id) {
    int cluster = id.indexOf('|', PREFIX.length());
    return id.substring(cluster + 1, id.indexOf('|', cluster + 1));
  }

  String persistenceId() {
    return followsDeleted ? idWithIncarnation(founded) : persistenceId(founded);
  }
}
