package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.torture.Freeze;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Checks the handlers and confirmed events of all entities. Reports of one instance come in order.
 * Thread-safe.
 */
final class History {
  /**
   * A thread can freeze after the gate has let a message pass, and before the handler reads the
   * clock. That is rare, whereas a broken gate lets all entities of the node go on.
   */
  private static final int FROZEN_HANDLERS = 1;

  private static final class Instance {
    final String node;
    final long firstNanos;
    final long recovered;
    long previousNanos;
    long lastNanos;
    long confirmed;

    Instance(String node, long nanos, long recovered) {
      this.node = node;
      this.firstNanos = nanos;
      this.lastNanos = nanos;
      this.recovered = recovered;
    }
  }

  private final Map<String, Map<Long, Instance>> entities = new TreeMap<>();
  private final List<Freeze> freezes = new ArrayList<>();
  private long confirmedEvents;

  synchronized void began(String node, String entity, long id, long nanos, long events) {
    Instance instance =
        instances(entity).computeIfAbsent(id, first -> new Instance(node, nanos, events));
    instance.previousNanos = instance.lastNanos;
    instance.lastNanos = nanos;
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
        .sorted(Comparator.comparingLong(instance -> instance.firstNanos))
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
    List<String> found = new ArrayList<>();
    Map<Freeze, Integer> excused = new HashMap<>();
    for (String entity : entities.keySet()) {
      List<Instance> all = inOrder(entity);
      for (int i = 1; i < all.size(); i++) {
        Instance old = all.get(i - 1);
        Instance next = all.get(i);
        if (old.lastNanos > next.firstNanos && !wasFrozenInside(old, excused)) {
          found.add(
              "%s began a handler at %s %d ms after its successor at %s"
                  .formatted(
                      entity, old.node, (old.lastNanos - next.firstNanos) / 1_000_000, next.node));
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

  private boolean wasFrozenInside(Instance instance, Map<Freeze, Integer> excused) {
    for (Freeze freeze : freezes) {
      if (freeze.node().equals(instance.node)
          && instance.previousNanos <= freeze.stopped()
          && instance.lastNanos >= freeze.resumed()) {
        return excused.merge(freeze, 1, Integer::sum) <= FROZEN_HANDLERS;
      }
    }
    return false;
  }
}
