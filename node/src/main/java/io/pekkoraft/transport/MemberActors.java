package io.pekkoraft.transport;

/** Where the actors of members are found, and what they run on. The same in every process. */
public final class MemberActors {

  /** The dispatcher that runs actors on the event loop. */
  public static final String DISPATCHER = "pekko-raft.member-dispatcher";

  static final String NAME_PREFIX = "pekko-raft-";

  private MemberActors() {}

  /** The name below {@code /system} of the actor of a group's member. It is part of the wire. */
  public static String name(String group) {
    return NAME_PREFIX + group;
  }
}
