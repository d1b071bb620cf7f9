package io.pekkoraft.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.pekkoraft.cluster.config.ProductVersion;
import io.pekkoraft.transport.Transport;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;

/** The version of a process, and how long its certificates remain valid. */
@InternalApi
public final class ProcessMeters {
  private ProcessMeters() {}

  static void bind(ActorSystem<?> system, MeterRegistry registry) {
    Gauge.builder("pekko.raft.build.info", () -> 1)
        .description("Always 1; the tag is the version of pekko-raft")
        .tag("version", ProductVersion.get())
        .register(registry);
    if (system.settings().config().getString("pekko.remote.artery.transport").equals("tls-tcp")) {
      certificate(registry, "members", Transport.of(system)::certificateSecondsLeft);
    }
  }

  /** Registers the remaining lifetime of the certificate for one use. */
  public static void certificate(MeterRegistry registry, String use, Supplier<Number> secondsLeft) {
    Gauge.builder("pekko.raft.certificate.expiry", secondsLeft)
        .description("Time until the certificate that this process shows expires")
        .baseUnit("seconds")
        .tag("use", use)
        .register(registry);
  }
}
