package io.pekkoraft.transport;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports processes that are reachable over Artery but not over a direct connection. A process that
 * does not answer at all is considered down, and is not reported.
 */
final class ConnectionProblems {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionProblems.class);

  private static final String OFF = "pekko-raft.lane.enabled is off there";
  private static final long NEVER = Long.MIN_VALUE;

  /**
   * @param isOff whether the process has disabled direct connections
   * @param answeredNanos when the process first answered over Artery after a connection had failed
   * @param isReported whether the problem has lasted long enough to be reported
   */
  private record Problem(String reason, boolean isOff, long answeredNanos, boolean isReported) {}

  /** Written by the transport's thread and by the {@link ListenAddressActor}. */
  private final Map<String, Problem> problems = new ConcurrentHashMap<>();

  private final LongSupplier clock;
  private final long toleratedNanos;

  /**
   * @param toleratedNanos how long connections to a process may fail before that is reported,
   *     because the process may still be starting
   */
  ConnectionProblems(LongSupplier clock, long toleratedNanos) {
    this.clock = clock;
    this.toleratedNanos = toleratedNanos;
  }

  /** Records a failed attempt to connect to the process. */
  void failed(String process, String reason) {
    Problem before = problems.getOrDefault(process, new Problem(reason, false, NEVER, false));
    Problem now =
        problems.compute(
            process,
            (same, present) -> {
              if (present != null && present.isOff()) {
                return present; // the failure is expected, because the process no longer listens
              }
              long answered = present == null ? NEVER : present.answeredNanos();
              boolean lasts = answered != NEVER && clock.getAsLong() - answered > toleratedNanos;
              return new Problem(reason, false, answered, lasts);
            });
    if (now.isReported() && !before.isReported()) {
      LOG.warn(
          "there is no connection to {}: {}. Messages to it go over Artery meanwhile. Check"
              + " pekko-raft.lane.host and port of that process, or set pekko-raft.lane.enabled ="
              + " off to use only Artery.",
          process,
          reason);
    }
  }

  /** Records that the process has sent its listen address over Artery. */
  void answered(String process) {
    long now = clock.getAsLong();
    problems.computeIfPresent(
        process,
        (same, before) ->
            before.isOff()
                ? null
                : before.answeredNanos() == NEVER
                    ? new Problem(before.reason(), false, now, false)
                    : before);
  }

  /** Records that the process has disabled direct connections. */
  void off(String process) {
    problems.put(process, new Problem(OFF, true, clock.getAsLong(), true));
  }

  /** Clears any problem recorded for the process. */
  void clear(String process) {
    problems.remove(process);
  }

  /**
   * Returns why messages to the process go over Artery, or an empty string if no problem is
   * reported.
   */
  String describe(String process) {
    Problem problem = problems.get(process);
    return problem != null && problem.isReported() ? problem.reason() : "";
  }
}
