package io.pekkoraft.transport;

/** The actor names and the dispatcher that members use. They are the same in every process. */
public final class MemberActors {

  /**
   * The dispatcher that runs actors on the event loop, the thread that serves the TCP connections.
   */
  public static final String DISPATCHER = "pekko-raft.member-dispatcher";

  static final String NAME_PREFIX = "pekko-raft-";

  private MemberActors() {}

  /**
   * Returns the name of a member's actor below {@code /system}. The name is part of the wire
   * format.
   */
  public static String name(String group) {
    return NAME_PREFIX + group;
  }
}
