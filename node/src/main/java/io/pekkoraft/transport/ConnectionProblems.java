package io.pekkoraft.transport;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells of processes that Artery reaches and no connection does. One that answers nothing at all is
 * down, which is no obstacle.
 */
final class ConnectionProblems {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionProblems.class);

  private static final String OFF = "pekko-raft.lane.enabled is off there";
  private static final long NEVER = Long.MIN_VALUE;

  /**
   * @param isOff whether the process has said that it listens nowhere
   * @param answeredNanos when it first answered over Artery though there was no connection
   * @param isTold whether this has lasted long enough to be told
   */
  private record Obstacle(String reason, boolean isOff, long answeredNanos, boolean isTold) {}

  /** Written by the transport's thread and that of what Artery brings. */
  private final Map<String, Obstacle> obstacles = new ConcurrentHashMap<>();

  private final LongSupplier clock;
  private final long toleratedNanos;

  /**
   * @param toleratedNanos how long a process that starts may take until it is connected
   */
  ConnectionProblems(LongSupplier clock, long toleratedNanos) {
    this.clock = clock;
    this.toleratedNanos = toleratedNanos;
  }

  /** No connection to the process could be opened. */
  void failed(String process, String reason) {
    Obstacle before = obstacles.getOrDefault(process, new Obstacle(reason, false, NEVER, false));
    Obstacle now =
        obstacles.compute(
            process,
            (same, present) -> {
              if (present != null && present.isOff()) {
                return present; // where it listened before, nobody listens
              }
              long answered = present == null ? NEVER : present.answeredNanos();
              boolean lasts = answered != NEVER && clock.getAsLong() - answered > toleratedNanos;
              return new Obstacle(reason, false, answered, lasts);
            });
    if (now.isTold() && !before.isTold()) {
      LOG.warn(
          "there is no connection to {}: {}. Messages to it go over Artery meanwhile. Check"
              + " pekko-raft.lane.host and port of that process, or set pekko-raft.lane.enabled ="
              + " off to use only Artery.",
          process,
          reason);
    }
  }

  /** The process has said over Artery where it listens. */
  void answered(String process) {
    long now = clock.getAsLong();
    obstacles.computeIfPresent(
        process,
        (same, before) ->
            before.isOff()
                ? null
                : before.answeredNanos() == NEVER
                    ? new Obstacle(before.reason(), false, now, false)
                    : before);
  }

  /** The process has said over Artery that it listens nowhere. */
  void off(String process) {
    obstacles.put(process, new Obstacle(OFF, true, clock.getAsLong(), true));
  }

  /** There is a connection. */
  void overcome(String process) {
    obstacles.remove(process);
  }

  /** Why Artery has to carry what is said to the process; empty if it need not. */
  String describe(String process) {
    Obstacle obstacle = obstacles.get(process);
    return obstacle != null && obstacle.isTold() ? obstacle.reason() : "";
  }
}
