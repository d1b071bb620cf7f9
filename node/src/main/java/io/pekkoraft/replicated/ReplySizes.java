package io.pekkoraft.replicated;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The largest recent reply to each class of a handle's commands. Thread-safe. */
final class ReplySizes {
  /** A size is in doubt after this time, because other processes change the state too. */
  private static final Duration VALID = Duration.ofSeconds(4);

  /** The least estimate while a size is in doubt. It lets only a few commands share an entry. */
  private static final int IN_DOUBT_BYTES = 16 << 10;

  private record Largest(int bytes, long atNanos) {}

  private final Map<Class<?>, Largest> sizes = new ConcurrentHashMap<>();

  /** Returns the likely size of the next reply, which is the largest int before the first. */
  int of(Class<?> command, long nowNanos) {
    Largest known = sizes.get(command);
    if (known == null) {
      return Integer.MAX_VALUE;
    }
    boolean isInDoubt = nowNanos - known.atNanos() > VALID.toNanos();
    return isInDoubt ? Math.max(known.bytes(), IN_DOUBT_BYTES) : known.bytes();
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
