package io.pekkoraft.transport;

import io.pekkoraft.transport.tls.SecretProbe;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.pattern.Patterns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports processes that cannot be reached because their secret differs from this process's. While
 * messages to a process go over Artery, this class asks now and then whether it answers there, and
 * runs a {@link SecretProbe} if it does not. It needs real sockets. Thread-safe.
 */
final class Mismatches {
  private static final Logger LOG = LoggerFactory.getLogger(Mismatches.class);
  private static final Duration SILENCE = Duration.ofSeconds(1);
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration FORGOTTEN = Duration.ofMinutes(10);

  private record Check(long startNanos, String mismatch) {}

  private final ExtendedActorSystem system;
  private final SecretProbe probe;
  private final LongSupplier clock;
  private final Executor blocking;
  private final Map<String, Check> checks = new ConcurrentHashMap<>();

  /** Keeps probes of unreachable hosts from occupying all blocking threads. */
  private final Semaphore probes = new Semaphore(4);

  Mismatches(ActorSystem<?> system, SecretProbe probe, LongSupplier clock) {
    this.clock = clock;
    this.system = (ExtendedActorSystem) system.classicSystem();
    this.probe = probe;
    this.blocking =
        system
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig("pekko-raft.blocking-dispatcher"));
  }

  /** Records that a message to the process goes over Artery. Does not block. */
  void sent(String process) {
    long now = clock.getAsLong();
    Check last = checks.get(process);
    boolean isDue =
        last == null
            ? checks.putIfAbsent(process, new Check(now, "")) == null
            : now - last.startNanos() > INTERVAL.toNanos()
                && checks.replace(process, last, new Check(now, last.mismatch()));
    if (isDue) {
      checks.values().removeIf(check -> now - check.startNanos() > FORGOTTEN.toNanos());
      try {
        ask(process);
      } catch (IllegalStateException terminated) {
        // The scheduler has ended with the actor system, and sending must not fail for that.
      }
    }
  }

  private void ask(String process) {
    var unused =
        Patterns.ask(system.actorSelection(process + "/system"), new Identify(process), SILENCE)
            .whenCompleteAsync(
                (answer, silent) -> {
                  if (silent == null) {
                    record(process, "");
                  } else if (probes.tryAcquire()) {
                    try {
                      record(process, probe.mismatch(AddressFromURIString.parse(process)));
                    } finally {
                      probes.release();
                    }
                  }
                },
                blocking);
  }

  private synchronized void record(String process, String mismatch) {
    if (!mismatch.isEmpty() && !mismatch.equals(describe(process))) {
      LOG.warn("{} {}.", process, mismatch);
    }
    checks.computeIfPresent(process, (same, check) -> new Check(check.startNanos(), mismatch));
  }

  /** Records that there is a direct connection to the process. */
  void reached(String process) {
    checks.remove(process);
  }

  /** See {@link Transport#describeMismatch}. */
  String describe(String process) {
    Check check = checks.get(process);
    return check == null ? "" : check.mismatch();
  }
}
