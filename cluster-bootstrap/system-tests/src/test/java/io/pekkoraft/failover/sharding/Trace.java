package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.Report;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Counts the {@link Loss}es of one fault from the reports of the nodes. Thread-safe. */
final class Trace {
  private static final long NEVER = Long.MAX_VALUE;

  private static final class Instance {
    final String node;
    final String entity;
    boolean gotStopMessage;

    Instance(String node, String entity) {
      this.node = node;
      this.entity = entity;
    }
  }

  private static final class Request {
    final long askedNanos;
    long answeredNanos = NEVER;

    Request(long askedNanos) {
      this.askedNanos = askedNanos;
    }
  }

  /** The requests of one process to one entity, by their numbers. */
  private record Route(String sender, String entity, TreeMap<Long, Request> requests) {}

  private final Map<Long, Instance> running = new HashMap<>();
  private final Set<Instance> before = new HashSet<>();
  private final List<Instance> ended = new ArrayList<>();

  /** The routes of the running processes, by sender and entity. */
  private final Map<List<String>, Route> routes = new HashMap<>();

  private final List<Route> routesOfEnded = new ArrayList<>();

  /**
   * Maps each stream's start time to the time of its latest element, or to the time at which it
   * ended.
   */
  private final TreeMap<Long, Long> streams = new TreeMap<>();

  private final Map<String, Long> frozenAtNanos = new HashMap<>();

  /**
   * The number of failed writes that were in progress when their node froze. They do not count as
   * lost messages. A long freeze makes such a write time out with either downing provider, and it
   * is a matter of chance which of the two compared Clusters has a write in progress.
   */
  private long frozenWrites;

  private long endedProcesses;

  /** Forgets the previous fault. */
  synchronized void begin() {
    before.clear();
    before.addAll(running.values());
    ended.clear();
    routes.clear();
    routesOfEnded.clear();
    streams.clear();
    frozenAtNanos.clear();
    frozenWrites = 0;
    endedProcesses = 0;
  }

  /**
   * Marks a node as frozen. If that node later exits, the requests that it sent are ignored,
   * because its own freeze delayed them.
   */
  synchronized void freezes(String node, long nowNanos) {
    frozenAtNanos.put(node, nowNanos);
  }

  synchronized void hear(String node, Report report) {
    switch (report.kind()) {
      case "started" -> running.put(report.number(0), new Instance(node, report.text(1)));
      case "told" -> instance(report).gotStopMessage = true;
      case "stopped" -> {
        ended.add(instance(report));
        running.remove(report.number(0));
      }
      case "ticked" -> streams.put(report.number(0), report.number(1));
      case "asked" ->
          route(node, report.text(0))
              .requests()
              .put(report.number(1), new Request(report.number(2)));
      case "answered" -> {
        Request request = route(node, report.text(0)).requests().get(report.number(1));
        if (request != null) { // null for a request from before this fault
          request.answeredNanos = report.number(2);
        }
      }
      case "write-failed" -> {
        if (report.number(0) < frozenAtNanos.getOrDefault(node, Long.MIN_VALUE)) {
          frozenWrites++;
        }
      }
      case "ended" -> processEnded(node);
      default -> {}
    }
  }

  private Instance instance(Report report) {
    return Objects.requireNonNull(running.get(report.number(0)));
  }

  private Route route(String sender, String entity) {
    return routes.computeIfAbsent(
        List.of(sender, entity), first -> new Route(sender, entity, new TreeMap<>()));
  }

  private void processEnded(String node) {
    endedProcesses++;
    running.values().stream().filter(instance -> instance.node.equals(node)).forEach(ended::add);
    running.values().removeIf(instance -> instance.node.equals(node));
    if (!frozenAtNanos.containsKey(node)) {
      routes.values().stream()
          .filter(route -> route.sender().equals(node) && !route.requests().isEmpty())
          .map(Trace::closed)
          .forEach(routesOfEnded::add);
    }
    routes.values().removeIf(route -> route.sender().equals(node));
  }

  /**
   * Adds a final answered request, so that the pending requests count as lost and are included in
   * the longest wait.
   */
  private static Route closed(Route route) {
    Request end = new Request(route.requests().lastEntry().getValue().askedNanos);
    end.answeredNanos = end.askedNanos;
    route.requests().put(Long.MAX_VALUE, end);
    return route;
  }

  synchronized List<String> entitiesAt(String node) {
    return running.values().stream()
        .filter(instance -> instance.node.equals(node))
        .map(instance -> instance.entity)
        .toList();
  }

  /**
   * Returns whether every sender has got an answer from every entity to a request that it sent
   * after the given time.
   */
  synchronized boolean answers(List<String> senders, List<String> entities, long sinceNanos) {
    return senders.stream()
        .flatMap(sender -> entities.stream().map(entity -> route(sender, entity)))
        .allMatch(route ->
            route.requests().values().stream()
                .anyMatch(one -> one.askedNanos > sinceNanos && one.answeredNanos != NEVER));
  }

  /** Returns all losses except the repeated events, which are in the database. */
  synchronized Map<Loss, Long> losses(Collection<String> healthy) {
    List<Route> all = new ArrayList<>(routesOfEnded);
    all.addAll(routes.values());
    List<String> elsewhere =
        before.stream()
            .filter(one -> healthy.contains(one.node) && one.entity.startsWith(Plain.PREFIX))
            .map(instance -> instance.entity)
            .toList();
    Map<Loss, Long> losses = new EnumMap<>(Loss.class);
    losses.put(Loss.PROCESSES, endedProcesses);
    losses.put(Loss.ENTITIES, ended.stream().filter(before::contains).count());
    long unanswered = all.stream().mapToLong(Trace::lostMessages).sum();
    losses.put(Loss.MESSAGES, Math.max(0, unanswered - frozenWrites));
    losses.put(Loss.STREAMS, streams.entrySet().stream().filter(this::ranTooLong).count());
    losses.put(
        Loss.STOP_MESSAGES, ended.stream().filter(instance -> !instance.gotStopMessage).count());
    losses.put(Loss.WAIT, all.stream().mapToLong(Trace::longestWaitMillis).max().orElse(0));
    losses.put(
        Loss.WAIT_ELSEWHERE,
        all.stream()
            .filter(route -> healthy.contains(route.sender()) && elsewhere.contains(route.entity()))
            .mapToLong(Trace::longestWaitMillis)
            .max()
            .orElse(0));
    return losses;
  }

  private boolean ranTooLong(Map.Entry<Long, Long> stream) {
    Long successor = streams.higherKey(stream.getKey());
    return successor != null && stream.getValue() > successor;
  }

  private static long lostMessages(Route route) {
    return route.requests().descendingMap().values().stream()
        .dropWhile(request -> request.answeredNanos == NEVER)
        .filter(request -> request.answeredNanos == NEVER)
        .count();
  }

  private static long longestWaitMillis(Route route) {
    long longest = 0;
    long nextAnswer = NEVER;
    for (Request request : route.requests().descendingMap().values()) {
      nextAnswer = Math.min(nextAnswer, request.answeredNanos);
      if (nextAnswer != NEVER) {
        longest = Math.max(longest, nextAnswer - request.askedNanos);
      }
    }
    return longest / 1_000_000;
  }
}
