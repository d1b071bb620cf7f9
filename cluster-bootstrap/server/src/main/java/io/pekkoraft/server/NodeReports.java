package io.pekkoraft.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.pekkoraft.admin.health.ServerFacts;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cluster.member.HostReport;
import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.limits.UsageReport;
import io.pekkoraft.server.kv.KeyValueStore;
import io.pekkoraft.server.kv.ServerState;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Reports the usage of the server's limits in {@code raft why} and in the metrics, and the size of
 * its data on the status page. The usage is sent as entries of the list {@code Explanation.queues}.
 * It therefore needs no message type of its own.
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
    // This metric is null until the group is formed.
    Timer writes = metrics.find("pekko.raft.command").tag("stage", "answered").timer();
    return new ServerFacts(
        configuration.httpAddresses(),
        keys.entries().size(),
        keys.bytes() + state.structures().bytes(),
        writes == null ? 0 : writes.count(),
        writes == null ? 0 : writes.totalTime(TimeUnit.MILLISECONDS));
  }
}
