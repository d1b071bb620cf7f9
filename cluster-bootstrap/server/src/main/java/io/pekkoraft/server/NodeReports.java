package io.pekkoraft.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cluster.member.HostReport;
import io.pekkoraft.server.health.ServerFacts;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.limits.UsageReport;
import io.pekkoraft.server.kv.KeyValueStore;
import io.pekkoraft.server.kv.ServerState;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Adds the server's limits and data size to its reports. The limits are sent as entries of {@code
 * Explanation.queues}. They therefore need no new message type, and also reach members that run
 * release 0.2.0.
 */
final class NodeReports {
  private NodeReports() {}

  /**
   * Publishes the limits in the output of {@code raft why} and in the metrics, and returns the
   * server's status page.
   */
  static StatusPage install(
      ActorSystem<?> system,
      ServerConfiguration configuration,
      ServerState state,
      NodeLimits limits,
      MeterRegistry metrics) {
    HostReport.set(system, why -> UsageReport.addTo(why, limits.usage()));
    UsageReport.countRefusals(
        limits,
        metrics,
        Tags.of(
            "cluster", configuration.node().cluster(),
            "group", configuration.group(),
            "node", configuration.self().id().value()));
    return StatusPage.ofServer(
        system, configuration.group(), () -> facts(configuration, state, metrics));
  }

  private static ServerFacts facts(
      ServerConfiguration configuration, ServerState state, MeterRegistry metrics) {
    KeyValueStore.View keys = state.store().view();
    // The timer exists once the group is formed.
    Timer writes = metrics.find("pekko.raft.command").tag("stage", "answered").timer();
    return new ServerFacts(
        configuration.httpAddresses(),
        keys.entries().size(),
        keys.bytes() + state.structures().bytes(),
        writes == null ? 0 : writes.count(),
        writes == null ? 0 : writes.totalTime(TimeUnit.MILLISECONDS));
  }
}
