package io.pekkoraft.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.pekkoraft.cluster.SystemService;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/** Registers the meters of a system service. */
record ServiceMeters(SystemService service, MeterRegistry registry, String cluster)
    implements SystemService.Meters {

  @Override
  public void bytes(
      String name, String description, Map<String, String> tags, DoubleSupplier value) {
    gauge(name, description, "bytes", tags, value);
  }

  @Override
  public void seconds(
      String name, String description, Map<String, String> tags, DoubleSupplier value) {
    gauge(name, description, "seconds", tags, value);
  }

  private void gauge(
      String name,
      String description,
      String unit,
      Map<String, String> tags,
      DoubleSupplier value) {
    Gauge.builder(name, value::getAsDouble)
        .description(description)
        .baseUnit(unit)
        .tags(withCluster(tags))
        .register(registry);
  }

  /**
   * Micrometer keeps only a weak reference to a counter's state object. That object is therefore
   * the long-lived service, and not the {@code count} lambda.
   */
  @Override
  public void counter(
      String name, String description, Map<String, String> tags, LongSupplier count) {
    FunctionCounter.builder(name, service, running -> count.getAsLong())
        .description(description)
        .tags(withCluster(tags))
        .register(registry);
  }

  private Tags withCluster(Map<String, String> tags) {
    Tags all = Tags.of(RaftMetrics.CLUSTER, cluster);
    for (Map.Entry<String, String> tag : tags.entrySet()) {
      all = all.and(tag.getKey(), tag.getValue());
    }
    return all;
  }
}
