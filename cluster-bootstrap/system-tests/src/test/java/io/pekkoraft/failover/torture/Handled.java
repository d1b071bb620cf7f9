package io.pekkoraft.failover.torture;

import io.pekkoraft.failover.Report;

/**
 * One execution of a singleton instance's message handler.
 *
 * @param instance the instance's name, which starts with its node's id and a slash
 * @param start the {@link System#nanoTime} at the handler's start
 * @param end the {@link System#nanoTime} at the handler's end
 * @param question the id of the handled request
 * @param held whether the lease was valid just after the start
 */
record Handled(String instance, long token, long start, long end, String question, boolean held) {

  static Handled of(Report report) {
    return new Handled(
        report.text(0),
        report.number(1),
        report.number(2),
        report.number(3),
        report.text(4),
        Boolean.parseBoolean(report.text(5)));
  }

  String node() {
    return instance.substring(0, instance.indexOf('/'));
  }
}
