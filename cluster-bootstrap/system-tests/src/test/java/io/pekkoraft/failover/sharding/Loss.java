package io.pekkoraft.failover.sharding;

import java.util.Locale;

/** What {@link ResolverComparisonIT} counts during a fault. */
enum Loss {
  PROCESSES("Ended processes"),

  /** Entities and singletons whose instance has ended, and with it its state in memory. */
  ENTITIES("Lost entities"),

  /** Requests without an answer when a later one to that entity has one, or their sender ends. */
  MESSAGES("Lost messages"),

  REPEATED_EVENTS("Events twice"),

  /**
   * Streams of the singleton that have run, or were only stopped, after its successor had begun.
   */
  STREAMS("Streams twice"),

  /** Instances that have ended without their stop message. */
  STOP_MESSAGES("No stop message"),

  /** The most milliseconds from a request until that entity has answered it or a later one. */
  WAIT("Longest wait (s)"),

  /** The same for the plain entities of the nodes without a fault, as those nodes see them. */
  WAIT_ELSEWHERE("On healthy nodes (s)");

  final String heading;

  Loss(String heading) {
    this.heading = heading;
  }

  String format(long count) {
    return this == WAIT || this == WAIT_ELSEWHERE
        ? String.format(Locale.ROOT, "%.1f", count / 1000.0)
        : Long.toString(count);
  }
}
