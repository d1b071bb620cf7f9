package io.pekkoraft.tracing;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Tracer;
import io.pekkoraft.observe.RequestTracers;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * Commands and reads as spans of OpenTelemetry, across processes; docs/operations/metrics.md shows
 * them. Needs {@code io.opentelemetry:opentelemetry-api}.
 */
@DoNotInherit
public final class RaftTracing {
  private RaftTracing() {}

  /**
   * Gives each request that is made within a sampled span a span of its own, in all groups and
   * clients that are started in {@code system} from now on. To be called once, before those are
   * started, and in every process that is to show its part.
   */
  public static void bind(ActorSystem<?> system, OpenTelemetry telemetry) {
    Tracer tracer = telemetry.getTracer("io.pekkoraft");
    RequestTracers.set(system, (group, member) -> new GroupTracer(tracer, group, member));
  }
}
