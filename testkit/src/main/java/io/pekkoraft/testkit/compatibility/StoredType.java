package io.pekkoraft.testkit.compatibility;

import java.util.Locale;

/**
 * A class of commands, replies or states.
 *
 * @param since the first version that has the command; 1 for a reply or a state
 */
record StoredType(Role role, String className, int since, TypeShape shape) {

  enum Role {
    COMMAND,
    STATE,
    REPLY;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the name of the class without its package and its outer classes. */
  static String simpleName(String className) {
    return className.replaceAll(".*[.$](?=.)", "").replace("$", "");
  }

  String simpleName() {
    return simpleName(className);
  }
}
