package io.pekkoraft.testkit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the guarantees of singletons and leases (invariant I30) against the simulator's global
 * time. Two instances of a singleton never handle messages at the same time while clocks stay
 * within the drift bound. Fencing tokens are unique even beyond that bound.
 */
final class CoordinationChecks {

  /** The handling of one message by an instance of a singleton. */
  record Handler(String name, long token, SimulatedSession session, long beganNanos) {}

  static final class Counts {
    long handlers;
    long instances;
    long leases;
    long overlaps;
    long frozen;
    long refusedByToken;

    void addAll(Counts other) {
      handlers += other.handlers;
      instances += other.instances;
      leases += other.leases;
      overlaps += other.overlaps;
      frozen += other.frozen;
      refusedByToken += other.refusedByToken;
    }

    @Override
    public String toString() {
      return "%d handlers of %d instances, %d leases, %d overlaps, %d beside a frozen handler, %d refused by token"
          .formatted(handlers, instances, leases, overlaps, frozen, refusedByToken);
    }
  }

  private final CoordinationSimulation world;
  private final boolean withinBound;
  private final Counts counts = new Counts();
  private final List<Handler> running = new ArrayList<>();
  private final Map<String, Long> newestActing = new HashMap<>();
  private final Map<String, Long> newestAtResource = new HashMap<>();
  private final Map<Long, SimulatedSession> assigned = new HashMap<>();
  private final Map<String, Long> lastHandled = new HashMap<>();

  CoordinationChecks(CoordinationSimulation world) {
    this.world = world;
    this.withinBound = !world.simulation().options().driftsBeyondBound();
  }

  Counts counts() {
    return counts;
  }

  /** Returns when the last handler for this name began, or -1 if none has. */
  long lastHandledNanos(String name) {
    return lastHandled.getOrDefault(name, -1L);
  }

  /** Returns the highest token under which a message was handled, or 0 if none was. */
  long newestToken(String name) {
    return newestActing.getOrDefault(name, 0L);
  }

  private InvariantViolation violation(String invariant, String what) {
    return world.simulation().invariants().violation(invariant, what);
  }

  /** Called when a singleton or lease is granted to a session. */
  void assigned(String name, long token, SimulatedSession session) {
    if (name.startsWith("lease/")) {
      counts.leases++;
    } else {
      counts.instances++;
    }
    SimulatedSession before = assigned.putIfAbsent(token, session);
    if (before != null && before != session) {
      throw violation(
          "I30 a token is given once",
          name
              + " "
              + token
              + " to "
              + before.machine().name()
              + " and "
              + session.machine().name());
    }
  }

  /** Called when a handler begins, just after its instance has checked the lease. */
  Handler begins(String name, long token, SimulatedSession session) {
    counts.handlers++;
    long now = world.simulation().nowNanos();
    Handler handler = new Handler(name, token, session, now);
    running.removeIf(other -> !other.session().isAlive());
    for (Handler other : running) {
      if (other.name().equals(name) && other.session() != session) {
        overlap(other, handler);
      }
    }
    running.add(handler);
    long newest = newestActing.merge(name, token, Math::max);
    if (newest > token && withinBound) {
      throw violation(
          "I30 a superseded instance handles no more messages",
          name + " " + token + " on " + session.machine().name() + " after " + newest);
    }
    lastHandled.put(name, now);
    access(name, token);
    return handler;
  }

  private void overlap(Handler other, Handler handler) {
    SessionMachine machine = other.session().machine();
    boolean frozen = machine.isPaused() || machine.pausedNanos() >= other.beganNanos();
    if (frozen) {
      counts.frozen++;
    } else {
      counts.overlaps++;
      if (withinBound) {
        throw violation(
            "no two handlers of a name at a time",
            other.name()
                + ": "
                + other.token()
                + " on "
                + machine.name()
                + " since "
                + other.beganNanos() / 1e6
                + " ms, and "
                + handler.token()
                + " on "
                + handler.session().machine().name());
      }
    }
  }

  void ends(Handler handler) {
    running.remove(handler);
    access(handler.name(), handler.token());
  }

  /** Simulates access to a fenced resource, which rejects tokens below the highest it has seen. */
  private void access(String name, long token) {
    Long newest = newestAtResource.get(name);
    if (newest != null && token < newest) {
      counts.refusedByToken++;
    } else {
      newestAtResource.put(name, token);
    }
  }

  /** Checks that each name has at most one holder. Called whenever a grant may have arrived. */
  void oneHolds(List<SimulatedSession> sessions, List<String> names) {
    for (String name : names) {
      SimulatedSession holder = null;
      for (SimulatedSession session : sessions) {
        if (session.isAlive() && session.holds(name)) {
          holder = other(name, holder, session);
        }
      }
    }
  }

  private SimulatedSession other(
      String name, @Nullable SimulatedSession holder, SimulatedSession session) {
    if (holder != null) {
      if (withinBound) {
        throw violation(
            "I30 one session holds a name",
            name + ": " + holder.machine().name() + " and " + session.machine().name());
      }
      counts.overlaps++;
    }
    return session;
  }
}
