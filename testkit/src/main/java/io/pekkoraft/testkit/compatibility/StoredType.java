package io.pekkoraft.testkit.compatibility;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A class of commands, effects, replies or states.
 *
 * @param since the first version that has a handler for the class; 1 for a reply or a state
 */
record StoredType(Role role, String className, int since, TypeShape shape) {

  enum Role {
    COMMAND,
    EFFECT,
    STATE,
    REPLY;

    /** Returns whether a class in this role needs a handler, and so belongs to a version. */
    boolean hasHandler() {
      return this == COMMAND || this == EFFECT;
    }

    String withArticle() {
      return (this == EFFECT ? "an " : "a ") + word();
    }

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the name of the class without its package and its outer classes. */
  static String simpleName(String className) {
    return className.replaceAll(".*[.$](?=.)", "").replace("$", "");
  }

  static Optional<StoredType> find(List<StoredType> types, Role role, String className) {
    return types.stream()
        .filter(type -> type.role == role && type.className.equals(className))
        .findFirst();
  }

  /** Returns whether both lists have the same classes, with the same versions and shapes. */
  static boolean areAlike(List<StoredType> some, List<StoredType> others) {
    return some.size() == others.size()
        && IntStream.range(0, some.size()).allMatch(i -> some.get(i).isLike(others.get(i)));
  }

  private boolean isLike(StoredType other) {
    return role == other.role
        && className.equals(other.className)
        && since == other.since
        && shape.isLike(other.shape);
  }

  String simpleName() {
    return simpleName(className);
  }
}
