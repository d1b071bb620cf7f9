package io.pekkoraft.journal.processes;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks that all entities and queries have seen the same history of each {@link Chain}. Not
 * thread-safe.
 */
final class HistoryChecker {
  private static final int MAX_VIOLATIONS = 20;

  /**
   * An event that a process knows to be stored. {@code nanos} is when the process saw it, on a
   * clock that all processes share.
   */
  record Seen(String id, long number, String name, long nanos) {}

  private record Position(String reader, String id) {}

  private final Map<String, NavigableMap<Long, Seen>> histories = new HashMap<>();
  private final Map<Position, Long> delivered = new HashMap<>();
  private final Map<Position, Long> recovered = new HashMap<>();
  private final List<String> violations = new ArrayList<>();

  void stored(Seen event) {
    Seen earlier = history(event.id()).putIfAbsent(event.number(), event);
    if (earlier != null && !earlier.name().equals(event.name())) {
      violation("A history has forked: " + earlier + " and " + event);
    }
  }

  /**
   * Checks that a recovery includes every event that any process had seen before the recovery
   * started.
   */
  void recovered(String node, Seen last, long startedNanos) {
    if (last.name().equals(Chain.BROKEN)) {
      violation("Node " + node + " has replayed events that do not follow each other: " + last);
      return;
    }
    stored(last);
    recovered.put(new Position(node, last.id()), last.number());
    history(last.id()).tailMap(last.number(), false).values().stream()
        .filter(later -> later.nanos() < startedNanos)
        .findFirst()
        .ifPresent(lost -> violation(lost + " is lost: node " + node + " has recovered " + last));
  }

  /**
   * Checks an event that a query has delivered. A query may skip events only if their entity
   * deletes old events.
   */
  void delivered(String query, Seen event) {
    stored(event);
    Position position = new Position(query, event.id());
    long previous = delivered.getOrDefault(position, 0L);
    delivered.put(position, event.number());
    if (event.number() <= previous) {
      violation("Query " + query + " has repeated " + event + " after number " + previous);
    } else if (event.number() > previous + 1 && !Chain.deletesEvents(event.id())) {
      violation("Query " + query + " has skipped from number " + previous + " to " + event);
    }
  }

  boolean hasDeliveredAll(String query) {
    return isAtEnd(delivered, query);
  }

  boolean hasRecoveredAll(String node) {
    return isAtEnd(recovered, node);
  }

  void violation(String description) {
    if (violations.size() < MAX_VIOLATIONS) {
      violations.add(description);
    }
  }

  List<String> violations() {
    return List.copyOf(violations);
  }

  private boolean isAtEnd(Map<Position, Long> positions, String reader) {
    return histories.keySet().stream()
        .allMatch(id ->
            history(id).lastKey().equals(positions.getOrDefault(new Position(reader, id), 0L)));
  }

  private NavigableMap<Long, Seen> history(String id) {
    return histories.computeIfAbsent(id, first -> new TreeMap<>());
  }
}
