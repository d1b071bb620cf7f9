package io.pekkoraft.failover.sharding;

import java.util.Locale;

/** The kinds of loss that {@link ResolverComparisonIT} counts during a fault. */
enum Loss {
  PROCESSES("Ended processes"),

  /** Entities and singletons that have stopped, and so have lost their in-memory state. */
  ENTITIES("Lost entities"),

  /** Requests that were still unanswered when a later request was answered or the sender exited. */
  MESSAGES("Lost messages"),

  REPEATED_EVENTS("Events twice"),

  /**
   * Streams that a singleton instance had started, and that were still running after the next
   * instance had started.
   */
  STREAMS("Streams twice"),

  /** Instances that have ended without their stop message. */
  STOP_MESSAGES("No stop message"),

  /**
   * The longest time in milliseconds from sending a request until the entity answered either that
   * request or a later one.
   */
  WAIT("Longest wait (s)"),

  /**
   * Like {@link #WAIT}, but only for requests from healthy nodes to {@link Plain} entities, which
   * store nothing, on healthy nodes.
   */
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
