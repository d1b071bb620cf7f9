package io.pekkoraft.server.http.limits;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftStatus;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the node's resource usage to its status reports and metrics. */
public final class UsageReport {
  private UsageReport() {}

  /**
   * Adds the usage of each resource to {@link Explanation#queues}, which lists how full each
   * bounded queue or table is. For each resource that is full, it also appends a description of the
   * problem to {@link RaftStatus#reason}.
   */
  public static Explanation addTo(Explanation why, List<Usage> usage) {
    Set<String> labels =
        usage.stream().map(one -> one.resource().label()).collect(Collectors.toSet());
    // Both the group and the node report the usage of idempotency keys. Keep only the node's entry,
    // because the node's limit is reached first.
    Stream<Explanation.Queue> others =
        why.queues().stream().filter(queue -> !labels.contains(queue.name()));
    return new Explanation(
        addTo(why.status(), usage),
        why.members(),
        why.requests(),
        Stream.concat(usage.stream().map(UsageReport::queue), others).toList(),
        why.votes(),
        why.changes());
  }

  public static RaftStatus addTo(RaftStatus status, List<Usage> usage) {
    Stream<String> full = usage.stream().filter(Usage::isFull).map(Usage::explanation);
    return status.withReason(
        Stream.concat(Stream.of(status.reason()), full)
            .filter(reason -> !reason.isEmpty())
            .collect(Collectors.joining("; ")));
  }

  /**
   * Converts a usage to a queue entry. Readers of the report take an entry that is at its limit to
   * mean that the resource is full. So the entry is set to its limit if the resource is full, and
   * is kept below it otherwise.
   */
  private static Explanation.Queue queue(Usage usage) {
    long holds = usage.isFull() ? usage.limit() : Math.min(usage.used(), usage.limit() - 1);
    return new Explanation.Queue(usage.resource().label(), holds, usage.limit());
  }

  /** Registers a counter of refusals for each resource. */
  public static void countRefusals(NodeLimits limits, MeterRegistry registry, Tags tags) {
    for (Usage.Resource resource : Usage.Resource.values()) {
      FunctionCounter.builder(
              "pekko.raft.http.refused", limits, all -> all.usage(resource).refusals())
          .description("HTTP requests that were refused or dropped because something was full")
          .tags(tags.and("queue", resource.label()))
          .register(registry);
    }
  }
}
