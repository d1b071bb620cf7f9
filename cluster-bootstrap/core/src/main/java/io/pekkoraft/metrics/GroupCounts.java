package io.pekkoraft.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.GroupsSummary;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The gauges that count the groups of a process. The number of gauges does not grow with the number
 * of groups.
 */
final class GroupCounts {

  private record Seen(GroupsSummary.Condition condition, boolean leads, boolean asleep) {}

  private static final Seen STARTING = new Seen(GroupsSummary.Condition.LEADERLESS, false, false);

  private final Map<String, Seen> groups = new ConcurrentHashMap<>();
  private final MeterRegistry registry;
  private boolean isRegistered;

  GroupCounts(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Starts counting a group. The first call registers the gauges. */
  synchronized void add(String cluster, String group, NodeId self) {
    if (!isRegistered) {
      isRegistered = true;
      register(Tags.of(RaftMetrics.CLUSTER, cluster, "node", self.value()));
    }
    groups.put(group, STARTING);
  }

  void update(RaftStatus status, boolean asleep) {
    GroupsSummary.Row row = GroupsSummary.Row.of(status);
    groups.replace(
        row.name(), new Seen(row.condition(), status.role() == RaftStatus.Role.LEADER, asleep));
  }

  void remove(String group) {
    groups.remove(group);
  }

  private void register(Tags tags) {
    for (GroupsSummary.Condition condition : GroupsSummary.Condition.values()) {
      gauge(
          "groups",
          "The groups of this process, by their condition",
          tags.and("condition", condition.label()),
          seen -> seen.condition() == condition);
    }
    gauge("groups.led", "The groups that this process leads", tags, Seen::leads);
    gauge("groups.asleep", "The groups whose member in this process sleeps", tags, Seen::asleep);
  }

  private void gauge(String name, String description, Tags tags, Predicate<Seen> counts) {
    Gauge.builder(
            "pekko.raft." + name,
            this,
            all -> (double) all.groups.values().stream().filter(counts).count())
        .description(description)
        .tags(tags)
        .register(registry);
  }
}
