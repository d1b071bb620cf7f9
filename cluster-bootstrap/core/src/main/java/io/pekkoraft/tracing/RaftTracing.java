package io.pekkoraft.tracing;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Tracer;
import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.observe.RequestTracers;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * Records commands and reads as OpenTelemetry spans, across processes. {@code
 * docs/operations/metrics.md} describes the spans. The application needs the dependency {@code
 * io.opentelemetry:opentelemetry-api}.
 *
 * <pre>{@code
 * RaftTracing.bind(system, GlobalOpenTelemetry.get()); // before any group starts
 * RaftGroup counter = PekkoRaft.get(system).start("counter", new Counter());
 * }</pre>
 */
@StableApi
@DoNotInherit
public final class RaftTracing {
  private RaftTracing() {}

  /**
   * Enables tracing for all groups and clients that are started in {@code system} from now on. Each
   * request that is made within a sampled span gets a span of its own. Call this method once,
   * before you start groups or clients, in every process that should appear in the traces.
   */
  public static void bind(ActorSystem<?> system, OpenTelemetry telemetry) {
    Tracer tracer = telemetry.getTracer("io.pekkoraft");
    RequestTracers.set(system, (group, member) -> new GroupTracer(tracer, group, member));
  }
}
