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
 * The timers that a state machine has started. Like {@link SessionTable}, this table is part of the
 * replicated state.
 */
final class TimerTable {
  static final int MAX_TIMERS = 100_000;
  static final int MAX_NAME_BYTES = 255;

  /** The value that stands in for the log time when an entry has no timestamp. */
  static final long UNKNOWN = -1;

  /**
   * The longest duration of a timer. It is effectively unlimited, but short enough to avoid
   * overflow.
   */
  private static final Duration LONGEST = Duration.ofDays(100 * 365);

  /**
   * @param number the start order, which breaks ties between timers that are due together
   */
  private record Timer(String name, long dueNanos, long number) {}

  private final Map<String, Timer> running = new HashMap<>();
  private final TreeSet<Timer> byDue =
      new TreeSet<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::number));

  /**
   * The durations of the timers that were started by an entry without a timestamp. These timers
   * begin to run at the next timestamp, so that they cannot fire early.
   */
  private final Map<String, Long> awaitingTimestamp = new LinkedHashMap<>();

  private long nextNumber;

  boolean isEmpty() {
    return running.isEmpty() && awaitingTimestamp.isEmpty();
  }

  /**
   * Returns the next due time, 0 if a timer awaits a timestamp, or {@code NEVER} if there are no
   * timers.
   */
  long dueNanos() {
    if (!awaitingTimestamp.isEmpty()) {
      return 0;
    }
    return byDue.isEmpty() ? SessionTable.NEVER : byDue.first().dueNanos();
  }

  /**
   * @param nowNanos the log time, or {@link #UNKNOWN} if the current entry has no timestamp
   */
  void start(String name, Duration after, long nowNanos, TableLimits limits) {
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "the name of a timer has at most %d bytes, not %d".formatted(MAX_NAME_BYTES, bytes));
    }
    cancel(name);
    if (running.size() + awaitingTimestamp.size() >= MAX_TIMERS) {
      limits.reached("there are " + MAX_TIMERS + " timers already");
    }
    // The duration is at least one nanosecond. Otherwise a timer that restarts itself would fire in
    // an endless loop.
    long nanos =
        after.isNegative() || after.isZero()
            ? 1
            : (after.compareTo(LONGEST) < 0 ? after : LONGEST).toNanos();
    if (nowNanos == UNKNOWN) {
      awaitingTimestamp.put(name, nanos);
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
    awaitingTimestamp.remove(name);
    Timer timer = running.remove(name);
    if (timer != null) {
      byDue.remove(timer);
    }
  }

  /** Starts the timers that were waiting for a timestamp. */
  void begin(long nowNanos) {
    awaitingTimestamp.forEach((name, nanos) -> add(name, nowNanos + nanos));
    awaitingTimestamp.clear();
  }

  /** Removes the timer that is due next, and returns its name. */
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
    out.writeInt(awaitingTimestamp.size());
    for (Map.Entry<String, Long> timer : awaitingTimestamp.entrySet()) {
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
      table.awaitingTimestamp.put(in.readUTF(), in.readLong());
    }
    return table;
  }
}
