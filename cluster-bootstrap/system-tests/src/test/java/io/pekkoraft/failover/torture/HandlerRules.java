package io.pekkoraft.failover.torture;

import io.pekkoraft.failover.torture.Violation.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks that two instances of the singleton were never active at once, using the reports of the
 * instances and of the fenced resource that they access. That guarantee does not cover a handler
 * that was frozen midway, or that ran longer than {@code handler-grace}. Such a handler is counted
 * instead of being reported as a violation, but the resource must still refuse its stale token.
 */
final class HandlerRules {
  private final Duration grace;
  private final List<Violation> violations = new ArrayList<>();

  /** The time of each instance's first activity, by token. */
  private final TreeMap<Long, Long> firstActs = new TreeMap<>();

  private final Map<Long, String> instances = new HashMap<>();
  private final Set<String> questions = new HashSet<>();

  /**
   * The freezes for which {@link #atTheGate} has already seen the first handler after the freeze.
   */
  private final Set<Freeze> consumedFreezes = new HashSet<>();

  private long highestAccess;
  private int frozenInside;
  private int outlasted;
  private int refused;

  /**
   * @param grace the time that a handler may take if it begins under a valid lease
   */
  HandlerRules(Duration grace) {
    this.grace = grace;
  }

  /**
   * Checks the starts of instances. In each round of the test, call it before {@link #handled}.
   *
   * @param starts all starts of the round
   */
  void started(List<Started> starts) {
    starts.forEach(start -> acted(start.instance(), start.token(), start.nanos()));
    for (Started start : starts) {
      if (start.nanos() > successorStart(start.token())) {
        broken(Rule.NO_START_AFTER_SUCCESSOR, start.toString());
      }
    }
  }

  private void acted(String instance, long token, long nanos) {
    firstActs.merge(token, nanos, Math::min);
    String other = instances.putIfAbsent(token, instance);
    if (other != null && !other.equals(instance)) {
      broken(Rule.OWN_TOKEN, other + " and " + instance + " have the token " + token);
    }
  }

  /**
   * @param handlers the handlers that ended in this round
   * @param freezes the freezes so far
   */
  void handled(List<Handled> handlers, List<Freeze> freezes) {
    for (Handled handler : handlers) {
      acted(handler.instance(), handler.token(), handler.start());
    }
    Set<Handled> atTheGate = atTheGate(handlers, freezes);
    for (Handled handler : handlers) {
      if (!questions.add(handler.question())) {
        broken(Rule.AT_MOST_ONCE, handler.toString());
      }
      successor(handler, freezes, atTheGate.contains(handler));
    }
    lease(handlers);
  }

  /**
   * Returns the handlers that may have been frozen between the mailbox's lease check and their
   * first statement. Only the first handler after a freeze qualifies, and only if no handler was
   * running during that freeze.
   */
  private Set<Handled> atTheGate(List<Handled> handlers, List<Freeze> freezes) {
    Set<Handled> all = new HashSet<>();
    for (Freeze freeze : freezes) {
      Optional<Handled> first =
          handlers.stream().filter(freeze::isBefore).min(Comparator.comparingLong(Handled::start));
      boolean fresh = first.isPresent() && consumedFreezes.add(freeze);
      if (fresh && handlers.stream().noneMatch(freeze::inside)) {
        first.ifPresent(all::add);
      }
    }
    return all;
  }

  private void successor(Handled handler, List<Freeze> freezes, boolean atTheGate) {
    long next = successorStart(handler.token());
    if (handler.start() > next) {
      if (atTheGate) {
        frozenInside++;
      } else {
        broken(Rule.NO_START_AFTER_SUCCESSOR, late(handler, next));
      }
    } else if (handler.end() > next) {
      overlap(handler, next, freezes);
    }
  }

  /** Returns the time of the first activity of any instance with a greater token. */
  private long successorStart(long token) {
    return firstActs.tailMap(token, false).values().stream()
        .mapToLong(Long::longValue)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  private void overlap(Handled handler, long next, List<Freeze> freezes) {
    if (freezes.stream().anyMatch(freeze -> freeze.inside(handler))) {
      frozenInside++;
    } else if (handler.end() - handler.start() > grace.toNanos()) {
      outlasted++;
    } else {
      broken(Rule.NO_OVERLAP, late(handler, next));
    }
  }

  private static String late(Handled handler, long next) {
    return "%s, whose successor became active %,d us before its start and %,d us before its end"
        .formatted(handler, (handler.start() - next) / 1000, (handler.end() - next) / 1000);
  }

  /**
   * Allows one handler per instance to find its lease expired, because the lease can expire just
   * after the mailbox has checked it. The mailbox must hold back the next message.
   */
  private void lease(List<Handled> handlers) {
    Map<String, List<Handled>> without = new HashMap<>();
    for (Handled handler : handlers) {
      if (!handler.held()) {
        without.computeIfAbsent(handler.instance(), i -> new ArrayList<>()).add(handler);
      }
    }
    without.values().stream()
        .filter(list -> list.size() > 1)
        .forEach(list -> broken(Rule.NO_START_WITHOUT_LEASE, list.toString()));
  }

  /**
   * @param node a node that was cut off from all others during the interval, in at least one
   *     direction
   * @param lease the maximum duration of a lease
   */
  void cutOff(List<Handled> handlers, String node, long from, long until, Duration lease) {
    for (Handled handler : handlers) {
      if (handler.node().equals(node)
          && handler.start() > from + lease.toNanos()
          && handler.start() < until) {
        broken(
            Rule.NO_START_WHEN_CUT_OFF,
            "%s, %,d us after the cut".formatted(handler, (handler.start() - from) / 1000));
      }
    }
  }

  /**
   * @param accesses the accesses, in the order in which the resource received them
   */
  void accessed(List<Access> accesses) {
    for (Access access : accesses) {
      boolean stale = access.token() < highestAccess;
      if (stale && access.accepted()) {
        broken(Rule.NO_STALE_ACCESS, access + " after " + highestAccess);
      }
      if (!stale && !access.accepted()) {
        broken(Rule.RISING_TOKENS, access + " after " + highestAccess);
      }
      if (!access.accepted()) {
        refused++;
      }
      highestAccess = Math.max(highestAccess, access.token());
    }
  }

  void broken(Rule rule, String details) {
    violations.add(new Violation(rule, details));
  }

  /** Returns the violations so far, in the order of their detection. */
  List<Violation> violations() {
    return List.copyOf(violations);
  }

  /** Returns how many handlers overlapped a successor because their process was frozen. */
  int frozenInside() {
    return frozenInside;
  }

  /** Returns how many handlers overlapped a successor because they exceeded the grace period. */
  int outlasted() {
    return outlasted;
  }

  /** Returns the number of accesses that the resource refused. */
  int refused() {
    return refused;
  }

  /** Returns the number of distinct questions handled. */
  int questions() {
    return questions.size();
  }
}
