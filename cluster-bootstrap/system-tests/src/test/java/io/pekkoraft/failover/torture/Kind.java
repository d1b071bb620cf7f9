package io.pekkoraft.failover.torture;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The kinds of fault that a round of {@link TortureSingleton} can inject. */
enum Kind {
  FREEZE_IDLE("the singleton's process freezes while it is idle", false),
  FREEZE_MAILBOX(
      "the singleton's process freezes while requests wait in front of the handler", false),
  FREEZE_INSIDE("the singleton's process freezes while a handler is under way", false),
  DEAF("the singleton's node hears no other node", true),
  MUTE("no other node hears the singleton's node", true),
  ONE_WAY("one node does not hear another", true),
  PARTIAL("two nodes do not hear each other, but both hear the third", true),
  ISOLATE_INSTANCE("the singleton's node and the others do not hear each other", true),
  ISOLATE_LEADER("all links are cut for the node that leads the group", true);

  private final String what;
  private final boolean needsNetwork;

  Kind(String what, boolean needsNetwork) {
    this.what = what;
    this.needsNetwork = needsNetwork;
  }

  /** Returns the description for the printed summary. */
  String what() {
    return what;
  }

  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  static List<Kind> all(boolean network) {
    return Arrays.stream(values()).filter(kind -> network || !kind.needsNetwork).toList();
  }
}
