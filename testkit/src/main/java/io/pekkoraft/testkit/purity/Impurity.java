package io.pekkoraft.testkit.purity;

import org.jspecify.annotations.Nullable;

/**
 * The origin of a value that differs between processes.
 *
 * @param origin names the call or the field, and its place in the source
 */
record Impurity(Kind kind, String origin) {
  enum Kind {
    CLOCK(
        "a clock",
        "Give the handler a HandlerContext and use its now(), or put the time into the command"),
    CHANCE(
        "a random number",
        "Let the sender put the value into the command, or derive it from HandlerContext.token()"),
    LOCALE("the default locale", "Pass a locale, such as Locale.ROOT"),
    ZONE("the default time zone", "Name a zone, such as ZoneOffset.UTC"),
    ENVIRONMENT("the environment of the process", "Let the sender put the value into the command"),
    IDENTITY("an identity hash code", "Hash a name or an id instead"),
    ORDER(
        "the JVM's order of a set or map",
        "Sort the elements, or keep them in a List, a TreeSet or a TreeMap");

    final String cause;
    final String remedy;

    Kind(String cause, String remedy) {
      this.cause = cause;
      this.remedy = remedy;
    }
  }

  /** Returns the first that is not null. One origin is enough for a report. */
  static @Nullable Impurity either(@Nullable Impurity one, @Nullable Impurity other) {
    return one != null ? one : other;
  }
}
