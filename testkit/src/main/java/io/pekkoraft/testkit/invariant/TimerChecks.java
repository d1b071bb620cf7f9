package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the timers of state machines (invariant I37). Each timer must fire once, at the same entry
 * on all members. It must not fire early, and it must fire as soon as the log time (the timestamp
 * in the entries) passes its deadline. This class tracks the running timers independently of the
 * members.
 */
public final class TimerChecks {
  private static final long UNKNOWN = -1;

  private enum Kind {
    START,
    CANCEL,
    DUE
  }

  /** The start, cancellation or firing of a timer during the application of an entry. */
  private record Event(Kind kind, String name, long afterNanos, long operation) {
    @Override
    public String toString() {
      return kind + " " + name + (afterNanos == 0 ? "" : " of " + afterNanos / 1e9 + " s");
    }
  }

  /**
   * A timer that has started, and has neither fired nor been cancelled.
   *
   * @param sinceNanos the earliest virtual time at which the timer can have started
   * @param startedNanos the log time at which the timer started, or {@link #UNKNOWN}
   */
  private record Running(long sinceNanos, long startedNanos, long afterNanos) {}

  private final Simulator simulation;
  private final Invariants invariants;
  private final Map<Long, Long> asked = new HashMap<>();
  private final Map<String, Running> running = new HashMap<>();

  /** For each index, the timer events on the first member that applied the entry. */
  private final Map<Long, List<Event>> firsts = new HashMap<>();

  TimerChecks(Simulator simulation, Invariants invariants) {
    this.simulation = simulation;
    this.invariants = invariants;
  }

  /** Records the time at which a client first sends a command. */
  public void asked(long operation) {
    asked.put(operation, simulation.nowNanos());
  }

  /** Collects the timer events of one member while it applies an entry. */
  public final class Watch {
    private List<Event> events = new ArrayList<>();

    /** Returns a wrapper of the context that records started and cancelled timers. */
    public CommandContext of(CommandContext context, long operation) {
      return new CommandContext() {
        @Override
        public long index() {
          return context.index();
        }

        @Override
        public long term() {
          return context.term();
        }

        @Override
        public boolean passesOverUnreadable() {
          return context.passesOverUnreadable();
        }

        @Override
        public Duration time() {
          return context.time();
        }

        @Override
        public int version() {
          return context.version();
        }

        @Override
        public long session() {
          return context.session();
        }

        @Override
        public void startTimer(String name, Duration after) {
          context.startTimer(name, after);
          started(name, after.toNanos(), operation);
        }

        @Override
        public void cancelTimer(String name) {
          context.cancelTimer(name);
          events.add(new Event(Kind.CANCEL, name, 0, 0));
        }

        @Override
        public void effect(byte[] content) {
          context.effect(content);
        }
      };
    }

    public void started(String name, long afterNanos, long operation) {
      events.add(new Event(Kind.START, name, afterNanos, operation));
    }

    public void due(String name) {
      simulation.counters().add(Counters.Kind.TIMER_DUE);
      events.add(new Event(Kind.DUE, name, 0, 0));
    }

    /** Discards the collected events, because a snapshot replaces the state. */
    public void restored() {
      events = new ArrayList<>();
    }

    public void applied(SimulatedMember node, LogEntry entry) {
      List<Event> happened = events;
      events = new ArrayList<>();
      if (!invariants.commits().skips().isEmpty()) {
        return; // once an operator has skipped a command, the members' timers can differ
      }
      List<Event> first = firsts.putIfAbsent(entry.index(), happened);
      if (first == null) {
        happens(node, entry, happened);
      } else {
        invariants.check(
            first.equals(happened),
            "I37 timers are due at the same entry on all members",
            node,
            () -> first + " elsewhere, " + happened + " here, at " + entry);
      }
    }
  }

  private void happens(SimulatedMember node, LogEntry entry, List<Event> events) {
    long said = SessionEntry.ofPayload(entry.payload()).logTimeNanos();
    long now = said == SessionEntry.UNKNOWN ? UNKNOWN : said;
    if (now != UNKNOWN) {
      running.replaceAll((name, timer) ->
          timer.startedNanos() == UNKNOWN
              ? new Running(timer.sinceNanos(), now, timer.afterNanos())
              : timer);
    }
    Running last = null;
    for (Event event : events) {
      Running timer = running.remove(event.name());
      if (event.kind() == Kind.START) {
        running.put(event.name(), new Running(since(event, last), now, event.afterNanos()));
      } else if (event.kind() == Kind.DUE) {
        checkDue(node, event, timer, now);
        last = timer;
      }
    }
    if (now != UNKNOWN) {
      running.forEach((name, timer) ->
          invariants.check(
              timer.startedNanos() + Math.max(1, timer.afterNanos()) > now,
              "I37 a timer is due once the log knows that its time is over",
              node,
              () -> name + " " + timer + " has not fired by log time " + now + " in " + entry));
    }
  }

  /**
   * Returns the earliest virtual time at which a timer can have started. If a command started the
   * timer, the result is the time at which the command was sent. If the handler of another timer
   * started it, the result is the earliest time at which that other timer can have fired.
   */
  private long since(Event start, @Nullable Running last) {
    Long byCommand = asked.get(start.operation());
    if (byCommand != null) {
      return byCommand;
    }
    return last == null ? 0 : last.sinceNanos() + shortest(last.afterNanos());
  }

  private void checkDue(SimulatedMember node, Event event, @Nullable Running timer, long now) {
    if (timer == null) {
      throw invariants.violation(
          node, "I37 a timer is due once", event + ", but no such timer is running");
    }
    boolean byLog = timer.startedNanos() + timer.afterNanos() <= now;
    boolean byTruth =
        simulation.nowNanos() - timer.sinceNanos() >= shortest(timer.afterNanos()) - 1_000;
    invariants.check(
        byLog && byTruth,
        "I37 a timer is never early",
        node,
        () -> event + ", " + timer + ", at log time " + now + ", really " + simulation.nowNanos());
  }

  /** Returns how much virtual time the fastest clock needs to advance by this duration. */
  private long shortest(long nanos) {
    double fastest = 1;
    for (SimulatedMember node : simulation.nodes()) {
      fastest = Math.max(fastest, node.clock().rate());
    }
    return (long) (nanos / fastest);
  }
}
