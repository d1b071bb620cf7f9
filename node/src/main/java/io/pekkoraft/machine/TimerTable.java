package io.pekkoraft.machine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * The timers that a state machine has started: a part of the replicated state, as {@link
 * SessionTable} is.
 */
final class TimerTable {
  static final int MAX_TIMERS = 100_000;
  static final int MAX_NAME_BYTES = 255;

  /** In place of log time, where an entry does not say it. */
  static final long UNKNOWN = -1;

  /** As good as forever, and far from overflowing. */
  private static final Duration LONGEST = Duration.ofDays(100 * 365);

  /**
   * @param number those that are due at the same time are called as they were started
   */
  private record Timer(String name, long dueNanos, long number) {}

  private final Map<String, Timer> running = new HashMap<>();
  private final TreeSet<Timer> byDue =
      new TreeSet<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::number));

  /**
   * For how long those will run that were started when nobody said how late it was: they begin when
   * somebody does, lest they are early.
   */
  private final Map<String, Long> toBegin = new LinkedHashMap<>();

  private long nextNumber;

  boolean isEmpty() {
    return running.isEmpty() && toBegin.isEmpty();
  }

  /** When the next one is due, or the log has to say how late it is; {@code NEVER} if none is. */
  long dueNanos() {
    if (!toBegin.isEmpty()) {
      return 0;
    }
    return byDue.isEmpty() ? SessionTable.NEVER : byDue.first().dueNanos();
  }

  /**
   * @param nowNanos log time, if the present entry says it; else {@link #UNKNOWN}
   */
  void start(String name, Duration after, long nowNanos) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "the name of a timer has at most %d bytes, not %d".formatted(MAX_NAME_BYTES, bytes));
    }
    cancel(name);
    if (running.size() + toBegin.size() >= MAX_TIMERS) {
      throw new IllegalStateException("there are " + MAX_TIMERS + " timers already");
    }
    // One nanosecond at least: else one that restarts itself would never let the command begin.
    long nanos =
        after.isNegative() || after.isZero()
            ? 1
            : (after.compareTo(LONGEST) < 0 ? after : LONGEST).toNanos();
    if (nowNanos == UNKNOWN) {
      toBegin.put(name, nanos);
    } else {
      add(name, nowNanos + nanos);
    }
  }

  private void add(String name, long dueNanos) {
    Timer timer = new Timer(name, dueNanos, nextNumber++);
    running.put(name, timer);
    byDue.add(timer);
  }

  void cancel(String name) {
    toBegin.remove(name);
    Timer timer = running.remove(name);
    if (timer != null) {
      byDue.remove(timer);
    }
  }

  /** An entry says how late it is. */
  void begin(long nowNanos) {
    toBegin.forEach((name, nanos) -> add(name, nowNanos + nanos));
    toBegin.clear();
  }

  /** Takes the one that is due next, and returns its name. */
  String takeFirst() {
    String name = byDue.first().name();
    cancel(name);
    return name;
  }

  // --- snapshots

  void write(DataOutputStream out) throws IOException {
    out.writeInt(byDue.size());
    for (Timer timer : byDue) {
      out.writeUTF(timer.name());
      out.writeLong(timer.dueNanos());
    }
    out.writeInt(toBegin.size());
    for (Map.Entry<String, Long> timer : toBegin.entrySet()) {
      out.writeUTF(timer.getKey());
      out.writeLong(timer.getValue());
    }
  }

  static TimerTable read(DataInputStream in) throws IOException {
    TimerTable table = new TimerTable();
    for (int count = in.readInt(); count > 0; count--) {
      table.add(in.readUTF(), in.readLong());
    }
    for (int count = in.readInt(); count > 0; count--) {
      table.toBegin.put(in.readUTF(), in.readLong());
    }
    return table;
  }
}
