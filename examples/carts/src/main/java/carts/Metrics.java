package carts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.pekkoraft.metrics.RaftMetrics;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** Serves this node's metrics to Prometheus. Create it once, before the node joins the Cluster. */
final class Metrics extends AllDirectives {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  Metrics(ActorSystem<?> system) {
    RaftMetrics.bind(system, registry);
  }

  Route route() {
    return path("metrics", () -> get(() -> complete(registry.scrape())));
  }
}
