package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.torture.Freeze;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Checks that the instances of an entity never overlap, and that no confirmed event is lost. The
 * reports of one instance must arrive in order. Thread-safe.
 */
final class History {
  /**
   * @param takenNanos when the entity took the message from its mailbox. For a command that the
   *     entity stashed during a write, this is the time at which it took the write's confirmation
   */
  record Handler(long takenNanos, long beganNanos) {}

  private static final class Instance {
    final String node;
    final long firstTakenNanos;
    final long firstNanos;
    final long recovered;
    Handler last;
    long confirmed;

    Instance(String node, Handler first, long recovered) {
      this.node = node;
      this.firstTakenNanos = first.takenNanos();
      this.firstNanos = first.beganNanos();
      this.last = first;
      this.recovered = recovered;
    }
  }

  private final Map<String, Map<Long, Instance>> entities = new TreeMap<>();
  private final List<Freeze> freezes = new ArrayList<>();
  private long confirmedEvents;

  synchronized void began(String node, String entity, long id, Handler handler, long events) {
    Instance instance =
        instances(entity).computeIfAbsent(id, first -> new Instance(node, handler, events));
    instance.last = handler;
  }

  synchronized void confirmed(String entity, long id, long events) {
    Objects.requireNonNull(instances(entity).get(id)).confirmed = events;
    confirmedEvents++;
  }

  synchronized void froze(Freeze freeze) {
    freezes.add(freeze);
  }

  synchronized long confirmedEvents() {
    return confirmedEvents;
  }

  private Map<Long, Instance> instances(String entity) {
    return entities.computeIfAbsent(entity, first -> new HashMap<>());
  }

  private List<Instance> inOrder(String entity) {
    return instances(entity).values().stream()
        .sorted(Comparator.comparingLong(instance -> instance.firstTakenNanos))
        .toList();
  }

  /** The node of each instance that the entity has had, oldest first. */
  synchronized List<String> hosts(String entity) {
    return inOrder(entity).stream().map(instance -> instance.node).toList();
  }

  synchronized String host(String entity) {
    List<String> hosts = hosts(entity);
    return hosts.isEmpty() ? "" : hosts.get(hosts.size() - 1);
  }

  synchronized long entitiesAt(String node) {
    return entities.keySet().stream().filter(entity -> host(entity).equals(node)).count();
  }

  synchronized List<String> violations() {
    return violations(this::wasFrozenInside);
  }

  /**
   * Like {@link #violations()}, but allows any delay between dequeuing a message and handling it.
   */
  synchronized List<String> violationsOnAnyMachine() {
    return violations(instance -> true);
  }

  private List<String> violations(Predicate<Instance> frozenInside) {
    List<String> found = new ArrayList<>();
    for (String entity : entities.keySet()) {
      List<Instance> all = inOrder(entity);
      for (int i = 1; i < all.size(); i++) {
        Instance old = all.get(i - 1);
        Instance next = all.get(i);
        long lateNanos = old.last.beganNanos() - next.firstNanos;
        if (lateNanos > 0 && !(old.last.takenNanos() < next.firstNanos && frozenInside.test(old))) {
          found.add(
              "%s began a handler at %s %d ms after its successor at %s"
                  .formatted(entity, old.node, lateNanos / 1_000_000, next.node));
        }
        long stored = Math.max(old.confirmed, old.recovered);
        if (next.recovered < stored) {
          found.add(
              "%s had %d events at %s, but recovered %d at %s"
                  .formatted(entity, stored, old.node, next.recovered, next.node));
        }
      }
    }
    return found;
  }

  /** How many instances froze between taking their last message and beginning a handler for it. */
  synchronized long frozenInside() {
    return entities.values().stream()
        .flatMap(instances -> instances.values().stream())
        .filter(this::wasFrozenInside)
        .count();
  }

  /**
   * Returns whether the instance froze after it had taken its last message, but before the handler
   * began. The gate checks the node lease only when a message is taken, so it cannot stop such a
   * late handler.
   */
  private boolean wasFrozenInside(Instance instance) {
    return freezes.stream()
        .anyMatch(freeze ->
            freeze.node().equals(instance.node)
                && instance.last.takenNanos() < freeze.resumed()
                && instance.last.beganNanos() >= freeze.resumed());
  }
}
