package io.pekkoraft.failover.sharding;

import static java.util.stream.Collectors.toSet;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares the events that entities have confirmed with those in the journal. Thread-safe. */
final class Ledger {
  /**
   * @param payload the event's content, which is different for each request
   */
  record Event(String entity, long sequenceNr, String payload) {}

  record Confirmation(String node, Event event) {}

  private final List<Confirmation> confirmations = new ArrayList<>();

  synchronized void confirmed(String node, Event event) {
    confirmations.add(new Confirmation(node, event));
  }

  /** The number of confirmations so far. */
  synchronized int size() {
    return confirmations.size();
  }

  /**
   * Returns the entities that have confirmed an event on one of the nodes, ignoring the first
   * {@code size} confirmations.
   */
  synchronized Set<String> entitiesSince(int size, List<String> nodes) {
    return confirmations.subList(size, size()).stream()
        .filter(confirmation -> nodes.contains(confirmation.node()))
        .map(confirmation -> confirmation.event().entity())
        .collect(toSet());
  }

  /**
   * @param size the ledger's size before the journal was read
   * @param journal all events, in the order in which they were read
   */
  synchronized List<String> violations(int size, List<Event> journal) {
    List<String> found = new ArrayList<>();
    Map<String, Long> highest = new HashMap<>();
    Set<String> payloads = new HashSet<>();
    for (Event event : journal) {
      if (event.sequenceNr() != highest.getOrDefault(event.entity(), 0L) + 1) {
        found.add(event + " is out of order");
      }
      highest.put(event.entity(), event.sequenceNr());
      if (!payloads.add(event.payload())) {
        found.add(event + " repeats an earlier event");
      }
    }
    Set<Event> stored = new HashSet<>(journal);
    for (Confirmation confirmation : confirmations.subList(0, size)) {
      if (!stored.contains(confirmation.event())) {
        found.add(confirmation + " is not in the journal");
      }
    }
    return found;
  }
}
