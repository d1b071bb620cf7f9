package io.pekkoraft.replicated;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The largest recent reply to each class of a handle's commands. Thread-safe. */
final class ReplySizes {
  static final int UNKNOWN = Integer.MAX_VALUE;

  /** A size is forgotten after this time, because other processes change the state too. */
  static final Duration VALID = Duration.ofSeconds(4);

  private record Largest(int bytes, long atNanos) {}

  private final Map<Class<?>, Largest> sizes = new ConcurrentHashMap<>();

  /** Returns the likely size of the next reply, or {@link #UNKNOWN}. */
  int of(Class<?> command, long nowNanos) {
    Largest known = sizes.get(command);
    return known == null || nowNanos - known.atNanos() > VALID.toNanos() ? UNKNOWN : known.bytes();
  }

  void replied(Class<?> command, int bytes, long nowNanos) {
    Largest reply = new Largest(bytes, nowNanos);
    Largest known = sizes.get(command);
    if (known == null || replaces(reply, known)) {
      sizes.merge(command, reply, (old, next) -> replaces(next, old) ? next : old);
    }
  }

  private static boolean replaces(Largest reply, Largest known) {
    return reply.bytes() > known.bytes() || reply.atNanos() - known.atNanos() > VALID.toNanos() / 2;
  }
}
