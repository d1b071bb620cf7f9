package io.pekkoraft.cli.admin;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the processes that have never answered, so that a command for many groups does not wait
 * for the same dead process once per group. Thread-safe.
 */
final class SilentProcesses {
  private final Duration grace;
  private final Map<String, Deadline> asked = new ConcurrentHashMap<>();
  private final Set<String> answered = ConcurrentHashMap.newKeySet();

  /**
   * @param grace how long a process has for its first answer
   */
  SilentProcesses(Duration grace) {
    this.grace = grace;
  }

  Duration grace() {
    return grace;
  }

  void onAsked(String process) {
    asked.putIfAbsent(process, Deadline.in(grace));
  }

  void onAnswered(String process) {
    answered.add(process);
  }

  boolean contains(String process) {
    Deadline due = asked.get(process);
    return due != null && due.hasPassed() && !answered.contains(process);
  }
}
